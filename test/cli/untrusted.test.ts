/**
 * Checks that untrusted text in a trace, a specification, or a file name cannot inject terminal
 * escape sequences or CI workflow commands into the output.
 */
import test from 'ava'
import { main } from '../../src/cli/program.ts'
import { specIo } from './specIo.ts'

/** Malicious server names, each with a description of the attack. */
const servers = [
  ['clears the screen', 's1\n\u001b[2J\u001b[H/dev/stdin: conforms, 1,000 events'],
  ['contains a workflow command', 'a\n::add-mask::e'],
  ['contains a workflow command after a Unicode line break', 'a\n\u0085::add-mask::e'],
  ['contains a workflow command in the middle of a line', 'a##[add-mask]e'],
  ['contains bidirectional control characters', 'a\u202e\u2066'],
] as const

const REPORTS = ['--junit', 'report.xml', '--html', 'run.html']
const environment = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: 'summary' }

/**
 * Matches control characters, and any workflow command other than the checker's own annotations.
 */
const INJECTION =
  /(?!\n)[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]|^\s*::(?!error file=\S+?,title=|error file=\S+?,line=)|##\w*\[/mu

const traceOf = (server: string, line: object): string =>
  [
    { format: 'raft-trace', version: 1, servers: [server, 'b'] },
    { server, ...line },
  ]
    .map((each) => `${JSON.stringify(each)}\n`)
    .join('')

for (const [attack, server] of servers)
  test(`a server name that ${attack} is escaped in all output`, async (t) => {
    const traces = {
      state: traceOf(server, { state: { currentTerm: 2, commitIndex: 1 } }),
      message: traceOf(server, { message: { source: 'b' } }),
      args: traceOf(server, { action: 'RequestVote', args: { j: 'c' } }),
    }
    for (const args of [['--separate-runs', ...REPORTS], ['--one-run'], ['--json']]) {
      const memory = specIo(traces, { environment })
      t.not(await main(['check', ...Object.keys(traces), ...args], memory.io), 0)
      const written = ['report.xml', 'run.html', 'summary'].map((file) => memory.files.get(file))
      for (const text of [memory.stdout(), memory.stderr(), ...written])
        t.notRegex(text ?? '', INJECTION)
      t.true(`${memory.stdout()}${memory.stderr()}`.includes(server.slice(0, 1)))
    }
  })

test('control sequences in a file name are escaped', async (t) => {
  const memory = specIo({}, { environment })
  t.is(await main(['check', '\u001b[2J\n::stop-commands::x'], memory.io), 2)
  t.notRegex(memory.stderr(), INJECTION)
  t.is(
    memory.stderr().split('\n')[0],
    String.raw`\u001b[2J\u000a::stop-commands::x: no such file or directory; check the path`,
  )
})

test('control characters in a TLA+ string are escaped', async (t) => {
  const files = {
    'M.cfg': 'INIT Init\nNEXT Next\nINVARIANT Inv\n',
    'M.tla':
      '---- MODULE M ----\nVARIABLE x\nInit == x = "\u009b2J\u2028"\nNext == x\' = x\nInv == x = "\u202e"\n====\n',
  }
  for (const args of [[], ['--json']]) {
    const memory = specIo(files)
    t.is(await main(['explore', 'M.cfg', ...args], memory.io), 1)
    t.notRegex(memory.stdout(), INJECTION)
    t.true(memory.stdout().includes(String.raw`\u009b2J\u2028`))
  }
})
