/** Links a lesson to the step at which a scenario takes an action. */
import * as E from 'fp-ts/lib/Either.js'
import { play, type RunMoment } from '../../docs/site/scenario/Run.ts'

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

/**
 * Returns a Markdown link to the first narrated step that takes the action and mentions `phrase`,
 * or Left if there is none. The link opens the step's command on GitHub, and the playground on the
 * site (see `hrefOf`).
 */
export const stepLink = (
  read: (file: string) => string | undefined,
  scenario: string,
  action: string,
  phrase: string,
): E.Either<string, string> => {
  const file = `traces/${scenario}.scenario`
  const text = read(file)
  if (text === undefined) return E.left(`${file}: no such file`)
  const run = play(text)
  if (E.isLeft(run)) return E.left(`${file}:${run.left.line}: ${run.left.message}`)
  for (const [index, moment] of run.right.entries()) {
    const before = run.right[index - 1]
    if (before === undefined || moment.quiet || !takes(before, moment, action)) continue
    if (!moment.narration.join('\n').includes(phrase)) continue
    const target = `../../${file}?step=${index}:${action}#L${moment.line}`
    return E.right(`[See ${action} in a run](${target}) (step ${index} of ${scenario})`)
  }
  return E.left(`${file}: no narrated step takes ${action}${phrase && ` and says "${phrase}"`}`)
}
