/** The client: a form that submits a command to a server, and the results of recent commands. */
import { h, type VNode } from 'vue'
import { upTo } from '../../scenario/Run.ts'
import { type ClientSubmission, submissionsOf, unusedCommand } from '../Client.ts'
import { leaderOf, runningServers } from '../Display.ts'
import { momentIndexOf, momentOf } from '../Player.ts'
import type { Controls } from './useControls.ts'
import { wordForm } from './wordForm.ts'

const MAX_RESULTS = 4

const ICONS = { waiting: '…', committed: '✓', failed: '✕', unknown: '?' } as const

const result = ({ value, server, status, text }: ClientSubmission, key: number): VNode =>
  h('li', { key, class: `is-${status}` }, [
    h('i', { 'aria-hidden': 'true' }, ICONS[status]),
    h('span', [h('b', value), ` to ${server}`]),
    h('span', text),
  ])

export const clientPanel = ({ current, executeAndRun }: Controls): VNode => {
  const { player } = current.value
  const { cluster } = momentOf(player)
  const run = upTo(player.run, momentIndexOf(player))
  const submissions = submissionsOf(run)
  const { servers } = cluster.constants
  const defaultServer = (leaderOf(cluster) ?? runningServers(cluster)[0])?.id ?? servers[0] ?? ''
  const recipient = h('select', { name: 'server', 'aria-label': 'Recipient' }, [
    h('option', { value: '' }, 'to the leader'),
    ...servers.map((id) => h('option', { key: id, value: id }, `to ${id}`)),
  ])
  const submit = (word: string, fields: FormData): void => {
    const server = servers.find((id) => id === fields.get('server')) ?? defaultServer
    executeAndRun(`client ${server} ${word}`)
  }
  return h('section', { class: 'panel client' }, [
    h('h2', 'Client'),
    wordForm('Send', unusedCommand(run), submit, recipient),
    h('div', { 'aria-live': 'polite' }, [
      submissions.length === 0
        ? h('p', { class: 'hint' }, 'Send a command to see the response.')
        : h('ul', submissions.map(result).slice(-MAX_RESULTS)),
    ]),
  ])
}
