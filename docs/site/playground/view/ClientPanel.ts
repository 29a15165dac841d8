/** The client: a form that submits a command to a server, and the results, newest first. */
import { h, nextTick, type VNode } from 'vue'
import type { Cluster } from '../../../../src/sim/scenario/Cluster.ts'
import { encodeValue } from '../../../../src/sim/scenario/Command.ts'
import { type ClientSubmission, submissionsOf, unusedCommand } from '../Client.ts'
import { leaderOf, runningServers } from '../Display.ts'
import { addressedLeaderOf } from '../PartitionGuide.ts'
import { momentOf, playedRunOf } from '../Player.ts'
import { type Controls, errorIn } from './useControls.ts'
import { wordForm } from './wordForm.ts'

const ICONS = { waiting: '…', committed: '✓', failed: '✕', unknown: '?' } as const

const result = ({ value, server, status, text }: ClientSubmission, key: number): VNode =>
  h('li', { key, class: `is-${status}` }, [
    h('i', { 'aria-hidden': 'true' }, ICONS[status]),
    h('span', [h('b', value), ` to ${server}`]),
    h('span', text),
  ])

/** Returns the server that receives a command unless the reader chooses one, and its label. */
const defaultRecipient = (cluster: Cluster): readonly [id: string, label: string] => {
  const leader = addressedLeaderOf(cluster)
  if (leader !== undefined)
    return [leader.id, `to ${leader === leaderOf(cluster) ? 'leader' : 'old leader'} ${leader.id}`]
  const id = runningServers(cluster)[0]?.id ?? cluster.constants.servers[0] ?? ''
  return [id, 'to any server']
}

/** Scrolls to the error or the result of the latest command, which is below the form. */
const revealResult = (): void => {
  document.querySelector('.client :is(.error, li)')?.scrollIntoView({ block: 'nearest' })
}

export const clientPanel = ({ current, executeAndRun }: Controls): VNode => {
  const { player } = current.value
  const { cluster } = momentOf(player)
  const run = playedRunOf(player)
  const submissions = submissionsOf(run)
  const { servers } = cluster.constants
  const [defaultServer, defaultLabel] = defaultRecipient(cluster)
  const recipient = h('select', { name: 'server', 'aria-label': 'Recipient' }, [
    h('option', { value: '' }, defaultLabel),
    ...servers.map((id) => h('option', { key: id, value: id }, `to ${id}`)),
  ])
  const submit = (word: string, fields: FormData): boolean => {
    const server = servers.find((id) => id === fields.get('server')) ?? defaultServer
    const isSent = executeAndRun(`client ${server} ${encodeValue(word)}`)
    void nextTick(revealResult)
    return isSent
  }
  const error = errorIn('client', current.value)
  return h('section', { class: 'panel client' }, [
    h('h2', 'Client'),
    wordForm('Send', unusedCommand(run), submit, recipient),
    error !== null && h('p', { class: 'error', role: 'alert' }, `Not sent: ${error}.`),
    h('div', { 'aria-live': 'polite' }, [
      submissions.length === 0
        ? h('p', { class: 'hint' }, 'Send a command to see the response.')
        : h('ul', submissions.map(result).toReversed()),
    ]),
  ])
}
