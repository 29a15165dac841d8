/** What somebody can do to the thing that is chosen, beside it. */
import { h, type VNode } from 'vue'
import { showMessage } from '../../../../src/sim/scenario/show.ts'
import { type Choice, choicesOfMessage, choicesOfServer } from '../Choice.ts'
import { roleOf } from '../Look.ts'
import { momentOf, numberOf, type Player } from '../Player.ts'
import { upTo } from '../../../../src/sim/scenario/Run.ts'
import type { Hands, Thing } from './useHands.ts'
import { wordForm } from './wordForm.ts'

/** For whoever has not chosen anything yet. */
export const HINT = 'Click a server, or a message on its way. ▶ lets time pass.'

const about = (player: Player, thing: Thing): string => {
  if (typeof thing !== 'string')
    return `${thing.message.source} → ${thing.message.dest}: ${showMessage(thing.message)}`
  const { stage } = momentOf(player)
  const { currentTerm = 0, commitIndex = 0 } = stage.machines[thing]?.server ?? {}
  return `${thing}: ${roleOf(stage, thing)}, term ${currentTerm}, commitIndex ${commitIndex}`
}

const control = (
  { name, command, refused, asksForWord }: Choice,
  { take, refuse }: Hands,
): VNode => {
  if (asksForWord && refused === null)
    return wordForm(name, 'x', (word) => {
      take(`${command} ${word}`)
    })
  const onClick = (): void => {
    if (refused === null) take(command)
    else refuse(`Not now: ${refused}.`, asksForWord ? `${command} x` : command)
  }
  return h('button', { 'aria-disabled': refused !== null, onClick }, name)
}

/** Stands beside what it is about. */
export const bubble = (
  says: string,
  close: () => void,
  ...content: readonly (VNode | null)[]
): VNode =>
  h('div', { class: 'menu', role: 'dialog', 'aria-label': says }, [
    h('p', says),
    h('button', { class: 'close', 'aria-label': 'close', onClick: close }, '×'),
    ...content,
  ])

export const menu = (given: Hands, thing: Thing): VNode => {
  const { player, refused } = given.held.value
  const run = upTo(player.run, numberOf(player))
  const choices =
    typeof thing === 'string' ? choicesOfServer(run, thing) : choicesOfMessage(run, thing.message)
  const close = (): void => {
    given.choose(null)
  }
  return bubble(
    about(player, thing),
    close,
    h(
      'div',
      { class: 'choices' },
      choices.map((choice) => control(choice, given)),
    ),
    refused === null ? null : h('p', { class: 'refused', role: 'alert' }, refused),
  )
}
