import { readFileSync } from 'node:fs'
import test from 'ava'
import { generated, existingFiles } from '../../../scripts/generate.ts'
import { specIo } from '../../cli/specIo.ts'
import { runCheck } from '../../../src/cli/check/Check.ts'
import { ACTIONS } from '../../../src/trace/RaftTrace.ts'

const read = (name: string): string => readFileSync(`traces/golden/${name}`, 'utf8')
const ndjson = existingFiles(generated.golden).filter((name) => name.endsWith('.ndjson'))

test('the golden traces include a shortest run to every action', (t) => {
  for (const action of ACTIONS)
    t.true(ndjson.some((name) => name.endsWith(`/${action}.ndjson`) && !name.includes('pairs')))
})

test('every golden trace conforms to the specification that generated it', async (t) => {
  const { io, stdout } = specIo(Object.fromEntries(ndjson.map((name) => [name, read(name)])))
  await runCheck(ndjson, { json: true, debug: false, separateRuns: true }, io)
  const found = JSON.parse(stdout()) as readonly Readonly<Record<string, unknown>>[]
  t.true(found.length > 100)
  t.is(found.length, ndjson.length)
  t.deepEqual(
    found.filter(({ conformance, safety }) => conformance !== 'conforms' || safety === 'violates'),
    [],
  )
})
