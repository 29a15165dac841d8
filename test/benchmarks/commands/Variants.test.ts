import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import test from 'ava'
import { nightlyOr, sweep, sweepSize } from '../../Sweep.ts'
import { type Variant, writeVariant, variants } from './Variants.ts'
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
  const directory = mkdtempSync(join(tmpdir(), 'raft-bench-'))
  const trace = join(directory, 'trace.ndjson')
  writeFileSync(trace, [header, ...lines].map((line) => `${JSON.stringify(line)}\n`).join(''))
  const variant = variants.find((candidate) => candidate.name === name)
  if (variant === undefined) throw new Error(`unknown variant: ${name}`)
  const files = await writeVariant(trace, directory, variant)
  return Object.fromEntries(
    files.map((file) => {
      const [first = '', ...rest] = readFileSync(file, 'utf8').trimEnd().split('\n')
      return [basename(file), [JSON.parse(first), ...rest.map((line): unknown => JSON.parse(line))]]
    }),
  )
}

test('the variant without action, args, and sent keeps the server and its state', async (t) => {
  t.deepEqual(await derived('without action, args, sent'), {
    'all.ndjson': [header, { server: 's1', state: lines[0]?.state }, { server: 's2' }],
  })
})

test('the minimal-state variant drops state fields other than term, role, and commitIndex', async (t) => {
  t.deepEqual(await derived('state: term, role, commitIndex'), {
    'all.ndjson': [
      header,
      { ...lines[0], state: { currentTerm: 1, commitIndex: 2 } },
      { ...lines[1], state: {} },
    ],
  })
})

test('the per-server variant writes the header and the lines of each server to its own file', async (t) => {
  t.deepEqual(await derived('one file per server'), {
    's1.ndjson': [header, lines[0]],
    's2.ndjson': [header, lines[1]],
  })
  t.deepEqual(await derived('full'), { 'all.ndjson': [header, ...lines] })
})

const silent: Io = { ...nodeIo(), stdout: () => Promise.resolve(), stderr: () => undefined }
/** Runs a CLI command without printing its output. Returns the exit code. */
const run = (...args: readonly string[]): Promise<number> => main(args, silent)

test('every variant of a valid trace conforms, and no variant conforms if a term decreases', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'raft-shapes-'))
  const [valid, invalid] = ['right', 'wrong'].map((name) => join(directory, `${name}.ndjson`)) as [
    string,
    string,
  ]
  const steps = String(sweepSize(nightlyOr(3000, 500), 60))
  const faults = ['--loss', '0.05', '--crash', '0.001', '--seed', '5']
  t.is(await run('simulate', '--servers', '3', '--steps', steps, ...faults, '--out', valid), 0)
  writeFileSync(
    invalid,
    `${readFileSync(valid, 'utf8')}{"server":"s1","state":{"currentTerm":0}}\n`,
  )
  const check = async (trace: string, variant: Variant): Promise<unknown> => {
    const files = await writeVariant(trace, directory, variant)
    const output: string[] = []
    const stdout: Io['stdout'] = (chunks) => Promise.resolve(void output.push(...chunks))
    await main(['check', '--json', ...files], { ...silent, stdout })
    return JSON.parse(output.join(''))
  }
  for (const variant of sweep(variants, 2)) {
    const safety = 'no violation found'
    t.like(await check(valid, variant), [{ safety, conformance: 'conforms' }], variant.name)
    const failed = { safety: 'violates', conformance: 'deviates' }
    t.like(await check(invalid, variant), [failed], variant.name)
  }
})
