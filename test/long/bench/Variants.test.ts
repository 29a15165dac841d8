import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import test from 'ava'
import { derive, variants } from './Variants.ts'
import type { Io } from '../../../src/cli/io/Io.ts'
import { nodeIo } from '../../../src/cli/io/nodeIo.ts'
import { main } from '../../../src/cli/program.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'

const header = { format: 'raft-trace', version: 1, servers: ['s1', 's2'] }
const lines: readonly TraceLine[] = [
  {
    server: 's1',
    actions: ['ClientRequest', 'AppendEntries'],
    args: { v: 'x' },
    state: { currentTerm: 1, commitIndex: 2, lastApplied: 2 },
    sent: [],
  },
  { server: 's2', action: 'Restart' },
]

const derived = async (name: string): Promise<Readonly<Record<string, unknown>>> => {
  const folder = mkdtempSync(join(tmpdir(), 'raft-bench-'))
  const trace = join(folder, 'trace.ndjson')
  writeFileSync(trace, [header, ...lines].map((line) => `${JSON.stringify(line)}\n`).join(''))
  const variant = variants.find((one) => one.name === name)
  if (variant === undefined) throw new Error(`no variant is called ${name}`)
  const { files } = await derive(trace, folder, variant)
  return Object.fromEntries(
    files.map((file) => {
      const [first = '', ...rest] = readFileSync(file, 'utf8').trimEnd().split('\n')
      return [basename(file), [JSON.parse(first), ...rest.map((line): unknown => JSON.parse(line))]]
    }),
  )
}

test('without action, args and sent the message and the state are left', async (t) => {
  t.deepEqual(await derived('without action, args, sent'), {
    'all.ndjson': [header, { server: 's1', state: lines[0]?.state }, { server: 's2' }],
  })
})

test('of little state three fields are left', async (t) => {
  t.deepEqual(await derived('state: term, role, commitIndex'), {
    'all.ndjson': [
      header,
      { ...lines[0], state: { currentTerm: 1, commitIndex: 2 } },
      { ...lines[1], state: {} },
    ],
  })
})

test('each server gets its own lines, behind the header', async (t) => {
  t.deepEqual(await derived('a log for each server'), {
    's1.ndjson': [header, lines[0]],
    's2.ndjson': [header, lines[1]],
  })
  t.deepEqual(await derived('full'), { 'all.ndjson': [header, ...lines] })
})

const silent: Io = { ...nodeIo(), stdout: () => Promise.resolve(), stderr: () => undefined }
/** Runs a command line; its exit code. */
const run = (...args: readonly string[]): Promise<number> => main(args, silent)

test('a right run conforms in every shape, and one in which a term goes back in none', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'raft-shapes-'))
  const [right, wrong] = ['right', 'wrong'].map((name) => join(folder, `${name}.ndjson`)) as [
    string,
    string,
  ]
  const faults = ['--loss', '0.05', '--crash', '0.001', '--seed', '5']
  t.is(await run('simulate', '--servers', '3', '--steps', '3000', ...faults, '--out', right), 0)
  writeFileSync(wrong, `${readFileSync(right, 'utf8')}{"server":"s1","state":{"currentTerm":0}}\n`)
  for (const variant of variants)
    for (const [trace, code] of [
      [right, 0],
      [wrong, 1],
    ] as const) {
      const { files } = await derive(trace, folder, variant)
      t.is(await run('check', ...files), code, `${variant.name}, ${basename(trace)}`)
    }
})
