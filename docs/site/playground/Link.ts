/**
 * Reads and writes the URL fragment of a playground link, which has one of these forms:
 *
 * - An address (see Address.ts), which plays its run from the start.
 * - A scenario or counterexample, paused at a step: `LeaderElection/Wins@1`, or `@1:Timeout` to open
 *   an action.
 * - `step 1;ADDRESS;end` or `step 1:Timeout;ADDRESS;end`, which is the form that the page writes. A
 *   link that is cut off between two commands would otherwise open a shorter run without notice.
 *
 * The address `tour 3 hello` stands for the tour with three tasks done and the visitor's words.
 */
import * as E from 'fp-ts/lib/Either.js'
import { decodeValue, encodeValue } from '../../../src/sim/scenario/Command.ts'
import type { ScenarioRun } from '../../../src/sim/scenario/Run.ts'
import { addressOf, runAt, type ScenarioLoader } from './Address.ts'
import { momentIndexOf, type Player, playerOf, resume, seek, settledRunOf } from './Player.ts'
import { stepActions } from './StepActions.ts'
import { newTour, type TourProgress, tourAfter } from './Tour.ts'

/** The part of the page's state that a link records. */
export interface LinkedView {
  readonly player: Player
  /** Null outside the guided tour. */
  readonly tour: TourProgress | null
  /** The action to expand in the rule panel. */
  readonly action: string | null
  /** The address from which the run was loaded, or '' if the run has changed since then. */
  readonly source: string
}

export interface OpenedLink extends LinkedView {
  /** The reason that the link's step or action could not be opened, although its run was. */
  readonly warning: string | null
}

interface LinkParts {
  readonly address: string
  readonly step: number | null
  readonly action: string | null
}

const WRITTEN = /^step (?<step>\d+)(?::(?<action>\w+))?;(?<address>.*);end$/
const NAMED_STEP = /^(?<address>\w+\/\w+)@(?<step>\d+)(?::(?<action>\w+))?$/

/** Matches a link that has a definite end, followed by the punctuation of the sentence that it was in. */
const PUNCTUATED = /^(step .*;end|\w+\/[\w@:]*\w)[^\w@]+$/

const splitLink = (pasted: string): E.Either<string, LinkParts> => {
  const text = pasted.replace(PUNCTUATED, '$1')
  const written = WRITTEN.exec(text)
  if (written === null && text.startsWith('step ')) return E.left('its end is missing')
  const { address = text, step, action = null } = (written ?? NAMED_STEP.exec(text))?.groups ?? {}
  // `break/MUTANT@7` is itself an address, whose run ends at that step.
  const isPrefix = written === null && action === null && address.startsWith('break/')
  return E.right({
    address: isPrefix ? text : address,
    step: step === undefined ? null : Number(step),
    action,
  })
}

const actionNamesAt = (run: ScenarioRun, step: number): readonly string[] => {
  const [before, after] = [run[step - 1], run[step]]
  return before && after ? stepActions(before, after).map(({ action }) => action.action) : []
}

const warningOf = (player: Player, step: number, action: string | null): string | null => {
  const shown = momentIndexOf(player)
  if (step > shown) return `it names step ${step}, but the run ends at step ${shown}`
  // The slider skips a scenario's setup. Step 0 stands for the start of any run.
  if (step > 0 && step < shown) return `it names step ${step}, but the run starts at step ${shown}`
  return action === null || actionNamesAt(player.run, step).includes(action)
    ? null
    : `step ${step} has no action ${action}`
}

type LoadedRun = Pick<LinkedView, 'tour' | 'source'> & { readonly run: ScenarioRun }

const loadRun = async (
  address: string,
  load: ScenarioLoader,
): Promise<E.Either<string, LoadedRun>> => {
  const [verb, count, ...words] = address.split(' ')
  if (verb !== 'tour')
    return E.map((run: ScenarioRun) => ({ run, tour: null, source: address }))(
      await runAt(address, load),
    )
  const tour = tourAfter(Number(count), words.map(decodeValue))
  return tour === null
    ? E.left('the tour has no such step')
    : E.right({ run: tour.player.run, tour, source: '' })
}

const viewOf = ({ run, ...rest }: LoadedRun, { step, action }: LinkParts): OpenedLink => {
  const player = step === null ? resume(playerOf(run), false) : seek(playerOf(run), step)
  return {
    ...rest,
    action,
    player,
    warning: step === null ? null : warningOf(player, step, action),
  }
}

/** Removes the grammar or the list of messages that an error gives the author of a scenario. */
const withoutListing = (message: string): string =>
  message.replace(/;[^;\n]*\n.*/s, '').replace(/^.*: (?=invalid command)/, '')

/** Returns the view of a link without a fragment: the start of the tour. */
export const firstView = (): OpenedLink => {
  const tour = newTour()
  return { player: tour.player, tour, action: null, source: '', warning: null }
}

/**
 * Returns the view that a fragment describes, or Left with the reason that it is damaged. Rejects
 * if `load` does. The leading `#` is optional.
 */
export const openLink = async (
  fragment: string,
  load: ScenarioLoader,
): Promise<E.Either<string, OpenedLink>> => {
  const encoded = fragment.replace(/^#/, '').replaceAll('+', ' ')
  if (encoded === '') return E.right(firstView())
  const text = E.tryCatch(
    () => decodeURIComponent(encoded),
    () => 'it has an incomplete percent escape',
  )
  const parts = E.flatMap(text, splitLink)
  if (E.isLeft(parts)) return parts
  const loaded = await loadRun(parts.right.address, load)
  return E.bimap(withoutListing, (run: LoadedRun) => viewOf(run, parts.right))(loaded)
}

/** Percent-encoded characters that are legal in a fragment, and are decoded for readability. */
const SAFE_ESCAPES = /%(?:3B|2C|3D|3F|2F|3A|40)/g

const tourAddress = ({ taskStarts, words }: TourProgress): string =>
  ['tour', taskStarts.length, ...words.map(encodeValue)].join(' ')

/** Returns the fragment, with its `#`, that opens a view paused at its displayed step. */
export const linkOf = ({ player, tour, action, source }: LinkedView): string => {
  const run = settledRunOf(player)
  // A reload in the middle of a task returns to the next instruction.
  const step = tour !== null && player.isPlaying ? run.length - 1 : momentIndexOf(player)
  const suffix = action !== null && actionNamesAt(run, step).includes(action) ? `:${action}` : ''
  const address = tour === null ? source || addressOf(run) : tourAddress(tour)
  return `#${encodeURIComponent(`step ${step}${suffix};${address};end`)}`
    .replaceAll('%20', '+')
    .replace(SAFE_ESCAPES, decodeURIComponent)
}
