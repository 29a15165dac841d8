import type { ExecutionContext } from 'ava'
import { main } from '../../src/cli/program.ts'
import { specIo } from '../cli/specIo.ts'

interface CheckResult {
  readonly verdict: string
  readonly gaps: readonly string[]
  readonly deviations: readonly unknown[]
}

/** Asserts that a trace passes `check --strict` without a logging gap or a deviation. */
export const assertFlawless = async (t: ExecutionContext, text: string): Promise<void> => {
  const { io, stdout } = specIo({ 'run.ndjson': text })
  await main(['check', '--strict', '--json', 'run.ndjson'], io)
  const results = JSON.parse(stdout()) as readonly CheckResult[]
  t.like(results, [{ verdict: 'passed' }], text.split('\n')[0])
  t.notRegex(stdout(), /"missing"/, 'no situation may be hidden by an unlogged field')
  t.deepEqual(
    results.flatMap(({ gaps, deviations }) => [...gaps, ...deviations]),
    [],
    text.split('\n')[0],
  )
}
