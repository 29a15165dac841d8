import { readFileSync, readdirSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import test from 'ava'
import { runScenario } from '../../src/sim/scenario/Scenario.ts'
import { lastOf } from '../../src/sim/scenario/Run.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { sweep } from '../Sweep.ts'
import { createTraceChecker } from './TestTraces.ts'
import { PACKAGE_ROOT } from '../../src/cli/io/PackagePaths.ts'

const traces = new URL('traces/', PACKAGE_ROOT)

const files = readdirSync(fileURLToPath(traces), { recursive: true, encoding: 'utf8' })
  .map((name) => name.replaceAll('\\', '/'))
  .filter((name) => name.endsWith('.scenario'))
  .sort()

test('every scenario conforms to the specification unless it disables a rule', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  t.true(files.length > 0)
  for (const file of sweep(files, 3)) {
    const ran = runScenario(readFileSync(new URL(file, traces), 'utf8'))
    if (ran._tag === 'Left') return t.fail(`${file}: ${ran.left.message}`)
    const { disabledRule } = lastOf(ran.right.moments).cluster
    t.is(check(ran.right).conformance, disabledRule === null ? 'conforms' : 'deviates', file)
  }
})
