/**
 * Converts the checker's record of the last lines of a trace into the playground's display model, in
 * which each server appears under its short label.
 */
import type {
  RecentHistory,
  RecentMessage,
  ServerSummary,
} from '../../../src/check/RecentHistory.ts'
import { knownVariables, serversAt } from '../../../src/report/run/Panel.ts'
import { createLabeler } from '../../../src/report/run/ServerLabels.ts'
import type { MarkedSteps } from '../../../src/report/run/StepMarks.ts'
import type { ChartStep, LabeledChart } from '../playground/Chart.ts'
import { WAIT_PROGRESS } from '../playground/Timeline.ts'
import { type DisplayRole, rpcOf, showRole } from '../playground/Display.ts'
import {
  type ServerFrame,
  type MessageLabel,
  labelOf,
  MAX_LANES,
  type MessageSprite,
  type ClusterFrame,
  type VariableRow,
} from '../playground/ClusterFrame.ts'

const serverFrameOf = (server: ServerSummary): ServerFrame => {
  const { role, votes, currentTerm, commitIndex, lastEntries, entriesBefore, sureUpTo } = server
  const isKnown = (name: ServerSummary['unsure'][number]): boolean => !server.unsure.includes(name)
  const known = isKnown('role') ? (role as DisplayRole) : null
  return {
    role: known,
    roleLabel: known === null ? '?' : showRole(known),
    ...(known?.endsWith('Candidate') === true && isKnown('votesGranted') && { votes }),
    term: isKnown('currentTerm') ? currentTerm : null,
    entriesBefore,
    log: lastEntries.map((entry, k) => {
      const index = entriesBefore + k + 1
      const status = index <= commitIndex ? 'committed' : 'pending'
      return { entry: index <= sureUpTo ? entry : null, status, committedEntry: null }
    }),
    timeLeft: null,
  }
}

export const traceMessageLabel = ({ message, type, from, to }: RecentMessage): MessageLabel =>
  message === undefined
    ? {
        source: from,
        dest: to,
        term: null,
        caption: rpcOf(type),
        isResponse: type.endsWith('Response'),
        description: `${from} → ${to}: ${type} (some fields are unknown)`,
      }
    : labelOf(message)

/**
 * Returns a message's position between its sender (0) and its recipient (1). The message advances
 * with each trace line until it is received. A message that is never received stays in one place.
 */
const progressAt = (step: number, { sentAt, receivedAt }: RecentMessage): number => {
  if (receivedAt === undefined) return WAIT_PROGRESS
  const from = sentAt ?? receivedAt - 1
  return 0.3 + (0.65 * (step - from)) / (receivedAt - from)
}

const spritesAt = (
  { servers, messages }: RecentHistory,
  step: number,
): readonly MessageSprite<RecentMessage>[] => {
  const short = createLabeler(servers)
  const visible = messages.filter(
    ({ sentAt = Infinity, receivedAt = Infinity }) =>
      receivedAt === step || (sentAt <= step && receivedAt > step),
  )
  // Lost messages pile up in a long trace. They come last, and the chart shows all of them.
  return visible.slice(0, MAX_LANES).map((message, lane) => ({
    ...traceMessageLabel(message),
    source: short(message.from),
    dest: short(message.to),
    handle: message,
    lane,
    progress: progressAt(step, message),
    opacity: 1,
    isInFlight: true,
  }))
}

/** Returns a value for each server after a step, keyed by the server's label. */
const byLabel = <A>(
  recent: RecentHistory,
  step: number,
  valueOf: (server: ServerSummary) => A,
): ReadonlyMap<string, A> => {
  const short = createLabeler(recent.servers)
  return new Map([...serversAt(recent, step)].map(([id, server]) => [short(id), valueOf(server)]))
}

const variablesAt = (recent: RecentHistory, step: number): readonly VariableRow[] => {
  const short = createLabeler(recent.servers)
  const labels = new Map(recent.servers.map((id) => [JSON.stringify(id), short(id)]))
  return (['votedFor', 'commitIndex'] as const).map((name) => ({
    name,
    values: byLabel(recent, step, (server) => {
      const value = knownVariables(server)[name] ?? '?'
      return labels.get(value) ?? value.replaceAll('"', '')
    }),
  }))
}

/** Returns the servers and in-flight messages to draw after `recent.steps[step]`. */
export const traceFrameAt = (recent: RecentHistory, step: number): ClusterFrame<RecentMessage> => ({
  servers: byLabel(recent, step, serverFrameOf),
  messages: spritesAt(recent, step),
  variables: variablesAt(recent, step),
  partition: [],
})

const chartStepAt = (recent: RecentHistory, step: number, isError: boolean): ChartStep => {
  const { line = 0, server = '', actions = [] } = recent.steps[step] ?? {}
  // UpdateTerm precedes many handlers, and the color of the lane already shows it.
  const names = actions.length > 1 ? actions.filter((name) => name !== 'UpdateTerm') : actions
  return {
    number: line,
    server: createLabeler(recent.servers)(server),
    isError,
    label: [...new Set(names)].join(', ') || 'no action',
    statuses: byLabel(recent, step, serverFrameOf),
  }
}

/** Returns the trace's message sequence chart, omitting messages whose sending step is unknown. */
export const traceChart = (recent: RecentHistory, marks: MarkedSteps['marks']): LabeledChart => {
  const short = createLabeler(recent.servers)
  return {
    servers: recent.servers.map(short),
    messages: recent.messages
      .filter(({ sentAt }) => sentAt !== undefined)
      .map((message) => ({ ...message, from: short(message.from), to: short(message.to) })),
    downtimes: [],
    stepAt: (step) => chartStepAt(recent, step, marks[step]?.[0]?.severity === 'failed'),
  }
}
