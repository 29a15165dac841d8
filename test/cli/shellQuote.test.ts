import { execFileSync } from 'node:child_process'
import test from 'ava'
import { quotePath, shellQuote } from '../../src/cli/shellQuote.ts'
import { sanitizeLine } from '../../src/report/Sanitize.ts'

test('a path in a suggested command is neither an option nor several words', (t) => {
  t.deepEqual(['run.ndjson', '--adapter=x.ndjson', '-a b'].map(quotePath), [
    'run.ndjson',
    './--adapter=x.ndjson',
    "'./-a b'",
  ])
})

const ARGUMENTS = [
  'cd dir\n\tpython3 adapter.py',
  'one\r\ntwo',
  'echo ${name##[a-z]} ##vso[x]',
  '-n\t100% \'a\\tb\\c\' "$HOME" `id` !! \\',
  '\u001b7\u00011 é \u2028 \u202e 😀',
  "it's é $HOME \\n",
  '',
]

for (const shell of ['sh', 'bash'])
  test(`${shell} reads each printed argument as it was given`, (t) => {
    const printed = sanitizeLine(`printf '%s\\0' ${ARGUMENTS.map(shellQuote).join(' ')}`)
    const output = execFileSync(shell, ['-c', printed], { encoding: 'utf8' })
    t.deepEqual(output.split('\0').slice(0, -1), ARGUMENTS)
  })
