/** Links a lesson to the step at which a scenario takes an action. */
import * as E from 'fp-ts/lib/Either.js'
import { play, type RunMoment } from '../../src/sim/scenario/Run.ts'
import { optionNamesOf } from '../../docs/site/worker/SpecializedRaft.ts'

/** The commands for the network's actions, which do not appear in a trace. */
const NETWORK_COMMANDS: Readonly<Record<string, string>> = {
  DropMessage: 'drop',
  DuplicateMessage: 'duplicate',
}

const takes = (before: RunMoment, { command, cluster }: RunMoment, action: string): boolean =>
  command.split(' ')[0] === NETWORK_COMMANDS[action] ||
  cluster.lines
    .slice(before.cluster.lines.length)
    .some((line) => (line.actions ?? [line.action]).some((taken) => taken === action))

const showOptions = (options: readonly string[]): string =>
  options.toSorted().join(' + ') || 'no options'

interface LinkedStep {
  readonly scenario: string
  readonly options: readonly string[]
  readonly action: string
  readonly phrase: string
}

/**
 * Returns a Markdown link to the first narrated step that takes the action and mentions `phrase`,
 * or Left if there is none or the scenario has other options. The link opens the step's command on
 * GitHub, and the playground on the site (see `hrefOf`).
 */
export const stepLink = (
  read: (file: string) => string | undefined,
  { scenario, options, action, phrase }: LinkedStep,
): E.Either<string, string> => {
  const file = `traces/scenarios/${scenario}.scenario`
  const text = read(file)
  if (text === undefined) return E.left(`${file}: no such file`)
  const run = play(text)
  if (E.isLeft(run)) return E.left(`${file}:${run.left.line}: ${run.left.message}`)
  const inRun = showOptions(optionNamesOf(run.right[0].cluster.constants))
  const inBlock = showOptions(options)
  if (inRun !== inBlock)
    return E.left(`${file} has ${inRun}, but the block has ${inBlock}; give both the same options`)
  for (const [index, moment] of run.right.entries()) {
    const before = run.right[index - 1]
    if (before === undefined || moment.quiet || !takes(before, moment, action)) continue
    if (!moment.narration.join('\n').includes(phrase)) continue
    const target = `../../${file}?step=${index}:${action}#L${moment.line}`
    return E.right(`[See ${action} in a run](${target}) (step ${index} of ${scenario})`)
  }
  return E.left(`${file}: no narrated step takes ${action}${phrase && ` and says "${phrase}"`}`)
}
