import { readFileSync } from 'node:fs'
import test from 'ava'
import { generated, existingFiles } from '../../../scripts/generate.ts'
import { specIo } from '../../cli/specIo.ts'
import { runCheck } from '../../../src/cli/check/check.ts'
import { runReplay } from '../../../src/cli/replay.ts'
import { ACTIONS } from '../../../src/trace/RaftTrace.ts'

const read = (name: string): string => readFileSync(`traces/${name}`, 'utf8')
const ndjson = existingFiles(generated.golden).filter((name) => name.endsWith('.ndjson'))

/** Runs a command on the named golden traces and returns its JSON document for each. */
const resultsOf = async (names: readonly string[], run: typeof runReplay) => {
  const { io, stdout } = specIo(Object.fromEntries(names.map((name) => [name, read(name)])))
  await run(names, { json: true, debug: false }, io)
  return JSON.parse(stdout()) as readonly Readonly<Record<string, unknown>>[]
}

const replayVerdicts = async (names: readonly string[]) =>
  (await resultsOf(names, runReplay)).map(({ verdict }) => verdict)

test('the golden traces include a shortest run to every action', (t) => {
  for (const action of ACTIONS)
    t.true(ndjson.some((name) => name.endsWith(`/${action}.ndjson`) && !name.includes('pairs')))
})

test('the core agrees with every golden trace', async (t) => {
  const found = await replayVerdicts(ndjson)
  t.true(found.length > 100)
  t.deepEqual(new Set(found), new Set(['conforms']))
})

test('every golden trace conforms to the specification that generated it', async (t) => {
  const found = await resultsOf(ndjson, (names, options, io) =>
    runCheck(names, { ...options, separateRuns: true }, io),
  )
  t.is(found.length, ndjson.length)
  t.deepEqual(
    found.filter(({ conformance, safety }) => conformance !== 'conforms' || safety === 'violates'),
    [],
  )
})
