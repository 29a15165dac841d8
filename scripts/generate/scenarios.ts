/** Regenerates the narration in the scenario files. Their commands are not generated. */
import { readFileSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { runScenario } from '../../src/sim/scenario/Scenario.ts'

const DIRECTORY = 'traces/scenarios'

/** Runs a scenario, given its path relative to `traces/scenarios`. Throws if the scenario is invalid. */
export const runScenarioFile = (file: string) => {
  const path = join(DIRECTORY, file)
  const result = runScenario(readFileSync(path, 'utf8'))
  if (result._tag === 'Left') throw new Error(`${path}:${result.left.line}: ${result.left.message}`)
  return result.right
}

export const scenarios = (): ReadonlyMap<string, string> =>
  new Map(
    readdirSync(DIRECTORY, { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.scenario'))
      .map((name) => [name, runScenarioFile(name).text]),
  )
