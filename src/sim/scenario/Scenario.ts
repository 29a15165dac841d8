/**
 * Runs a scenario file against the Raft core. The result is the same file with its narration
 * regenerated, and the trace of the run.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { map } from 'fp-ts/lib/Either.js'
import type { TraceHeader, TraceLine } from '../../trace/RaftTrace.ts'
import { headerWith } from '../../trace/Observe.ts'
import { lastOf, play, type ScenarioRun, type ScenarioProblem } from './Run.ts'
import { type CommandLine, parseScript, printCommands } from './Script.ts'

export interface ScenarioResult {
  /** The scenario's text, with fresh narration after each block of commands. */
  readonly text: string
  readonly header: TraceHeader
  readonly lines: readonly TraceLine[]
  readonly moments: ScenarioRun
}

const narrationOf = (run: ScenarioRun, commands: readonly CommandLine[]): readonly string[] =>
  run.flatMap(({ line, quiet, narration }) =>
    !quiet && commands.some((command) => command.line === line) ? narration : [],
  )

/**
 * Runs a scenario to its end. Returns Left with the first command that cannot be parsed or
 * executed.
 */
export const runScenario = (text: string): Either<ScenarioProblem, ScenarioResult> =>
  map((moments: ScenarioRun): ScenarioResult => {
    const printed = parseScript(text).map((block) =>
      block._tag === 'Prose'
        ? block.text
        : printCommands(block.commands, narrationOf(moments, block.commands)),
    )
    const { constants, lines } = lastOf(moments).cluster
    return { text: `${printed.join('\n')}\n`, header: headerWith(constants), lines, moments }
  })(play(text))
