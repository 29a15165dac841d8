/** Checks that the identifiers and files mentioned in the documentation exist. */
import { existsSync, readFileSync, readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import test from 'ava'
import { pages } from '../../scripts/pages.ts'
import { actions } from '../../src/raft/Actions.ts'
import { ACTIONS } from '../../src/trace/RaftTrace.ts'

const DIRECTORIES = [
  'spec',
  'src',
  'scripts',
  'test/mutants',
  'test/oracles',
  'test/long',
  'examples',
  'integrations/lab',
  'integrations/recorders',
]

const words = new Set([
  ...pages().map((page) => basename(page, '.md')),
  ...DIRECTORIES.flatMap((directory) =>
    readdirSync(directory, { recursive: true, encoding: 'utf8' })
      .filter((name) => /\.(?:tla|lean|ts|mjs|py|go|rs|java)$/.test(name))
      .flatMap((name) => readFileSync(join(directory, name), 'utf8').match(/\w+/g) ?? []),
  ),
])

/**
 * Names that the documentation may mention although this project does not define them: a deliberate
 * misspelling, and names in etcd.
 */
const EXTERNAL_NAMES = [
  'comitIndex',
  'TraceLogger',
  'AsyncStorageWrites',
  'MsgStorageAppend',
  'ReadOnlySafe',
  'ReadOnlyLeaseBased',
  'MustSync',
  'pendingConfIndex',
  'AutoLeave',
  'LearnersNext',
  'StepDownOnRemoval',
]

const quotedIn = (page: string): readonly string[] =>
  [
    ...readFileSync(page, 'utf8')
      .replace(/^(```+)[^]*?^\1$/gm, '')
      .matchAll(/`([^`\n]+)`/g),
  ].map(([, quoted = '']) => quoted)

// Skip the pages that quote other projects' source code.
for (const page of pages().filter((page) => !/bugs-found|implementations/.test(page)))
  test(`the identifiers and files quoted in ${page} exist`, (t) => {
    const quoted = quotedIn(page).filter((text) => !text.endsWith('.png'))
    const names = quoted
      .filter((text) => !existsSync(text))
      .flatMap((text) => text.match(/\w*[a-z][A-Z]\w*/g) ?? [])
    t.deepEqual(
      names.filter((name) => !words.has(name) && !EXTERNAL_NAMES.includes(name)),
      [],
    )
    const files = quoted.filter(
      (text) => !text.includes('NAME') && /^(?:spec|src|scripts|test|docs)\/[\w./-]+$/.test(text),
    )
    t.deepEqual(
      files.filter((file) => !existsSync(file)),
      [],
    )
  })

test('the adapter guide has a row for each optional event, with its options', (t) => {
  const rows = [
    ...readFileSync('docs/check/adapters.md', 'utf8').matchAll(/^\| (.+?) \| (.+?) \|/gm),
  ]
  for (const action of ACTIONS) {
    const { requires, parameters } = actions[action]
    if (requires === undefined || parameters.includes('m')) continue
    const row = rows.find(([, events]) => events?.includes(`\`${action}\``))
    t.is(row?.[2], requires.join(', '), `${action} in docs/check/adapters.md`)
  }
})
