/** The popover menu for the selected server or message. */
import { h, type VNode } from 'vue'
import { showMessage } from '../../../../src/trace/RaftValues.ts'
import { type MenuItem, messageMenuItems, serverMenuItems } from '../MenuItem.ts'
import { unusedCommand } from '../Client.ts'
import { roleOf, showRole } from '../Display.ts'
import { momentOf, playedRunOf, type Player } from '../Player.ts'
import { encodeValue } from '../../../../src/sim/scenario/Command.ts'
import { type Controls, errorIn, type Selectable } from './useControls.ts'
import { wordForm } from './wordForm.ts'

/** The default caption during playback. */
export const TARGET_HINT = 'Click a server or a message to control it.'

/** The default caption, displayed when there is nothing else to describe. */
export const HINT = `Press ▶ to run the cluster. ${TARGET_HINT}`

const describeTarget = (player: Player, target: Selectable): string => {
  if (typeof target !== 'string')
    return `${target.message.source} → ${target.message.dest}: ${showMessage(target.message)}`
  const node = momentOf(player).cluster.nodes[target]
  return node ? `${target}: ${showRole(roleOf(node))}, term ${node.server.currentTerm}` : target
}

const menuButton = (
  { name, command, disabledReason, needsValue }: MenuItem,
  { execute, showError }: Controls,
  defaultValue: string,
): VNode => {
  if (needsValue && disabledReason === null)
    return wordForm(name, defaultValue, (word) => execute(`${command} ${encodeValue(word)}`))
  const onClick = (): void => {
    if (disabledReason === null) execute(command)
    else
      showError(
        `Not available: ${disabledReason}.`,
        needsValue ? `${command} ${defaultValue}` : command,
      )
  }
  return h(
    'button',
    { class: 'secondary', 'aria-disabled': disabledReason !== null, onClick },
    name,
  )
}

/** Renders a popover dialog with a description and a close button. */
export const popoverDialog = (
  description: string,
  close: () => void,
  ...content: readonly (VNode | null)[]
): VNode =>
  h('div', { class: 'menu', role: 'dialog', 'aria-label': description }, [
    h('p', description),
    h('button', { class: 'close', 'aria-label': 'close', onClick: close }, '×'),
    ...content,
  ])

export const menu = (controls: Controls, target: Selectable): VNode => {
  const { player } = controls.current.value
  const error = errorIn('menu', controls.current.value)
  const run = playedRunOf(player)
  const items =
    typeof target === 'string'
      ? serverMenuItems(run, target)
      : messageMenuItems(run, target.message)
  const defaultValue = unusedCommand(run)
  const close = (): void => {
    controls.select(null)
  }
  return popoverDialog(
    describeTarget(player, target),
    close,
    h(
      'div',
      { class: 'choices' },
      items.map((item) => menuButton(item, controls, defaultValue)),
    ),
    error === null ? null : h('p', { class: 'error', role: 'alert' }, error),
  )
}
