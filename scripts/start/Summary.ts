/** The closing lines of `npm start`: one result for each part of Raft, and one for raft.tla. */
import type { ActionName } from '../../src/raft/Actions.ts'
import { type ConformanceReport, isPassing } from '../../src/report/Conformance.ts'
import { plural } from '../../src/report/Format.ts'
import { ACTIONS } from '../../src/trace/RaftTrace.ts'

export interface SummaryLine {
  readonly status: 'ok' | 'FAILED' | 'inconclusive' | 'not run'
  readonly evidence: string
}

export const NOT_RUN: SummaryLine = { status: 'not run', evidence: '' }

type Part = 'Elections' | 'Replication' | 'Membership changes' | 'Compaction' | 'Clients'

const PARTS: Readonly<Record<ActionName, Part>> = {
  Timeout: 'Elections',
  RequestVote: 'Elections',
  BecomeLeader: 'Elections',
  UpdateTerm: 'Elections',
  HandleRequestVoteRequest: 'Elections',
  HandleRequestVoteResponse: 'Elections',
  BecomePreCandidate: 'Elections',
  RequestPreVote: 'Elections',
  BecomeCandidate: 'Elections',
  HandlePreVoteRequest: 'Elections',
  HandlePreVoteResponse: 'Elections',
  LeaderContactLapsed: 'Elections',
  QuorumContactLapsed: 'Elections',
  TransferLeadership: 'Elections',
  AbortTransfer: 'Elections',
  TimeoutNow: 'Elections',
  HandleTimeoutNowRequest: 'Elections',

  ClientRequest: 'Replication',
  AppendEntries: 'Replication',
  HandleAppendEntriesRequest: 'Replication',
  HandleAppendEntriesResponse: 'Replication',
  AdvanceCommitIndex: 'Replication',
  ApplyEntry: 'Replication',
  CompleteWrite: 'Replication',
  Restart: 'Replication',

  AddLearner: 'Membership changes',
  RemoveLearner: 'Membership changes',
  StartRound: 'Membership changes',
  ChangeConfiguration: 'Membership changes',
  AppendNewConfiguration: 'Membership changes',
  AddServer: 'Membership changes',
  RemoveServer: 'Membership changes',
  StepDown: 'Membership changes',

  TakeSnapshot: 'Compaction',
  InstallSnapshot: 'Compaction',
  HandleInstallSnapshotRequest: 'Compaction',
  HandleInstallSnapshotResponse: 'Compaction',

  RegisterClient: 'Clients',
  SessionRequest: 'Clients',
  BeginReadRound: 'Clients',
  ServeRead: 'Clients',
  LeaseLapsed: 'Clients',
  ServeLeaseRead: 'Clients',
}

/**
 * Summarizes the comparison for the actions of one part. A failure elsewhere makes the result
 * inconclusive, because a search stops at its first mismatch and may not have reached a second one.
 */
const partLine = (report: ConformanceReport, part: Part): SummaryLine => {
  const actions: readonly string[] = ACTIONS.filter((action) => PARTS[action] === part)
  const results = report.models.map(({ result }) => result)
  for (const { model, difference } of results) {
    const action = actions.find((name) => difference?.action?.startsWith(`${name}(`))
    if (action !== undefined)
      return { status: 'FAILED', evidence: `mismatch at ${action} in ${model}` }
  }
  if (!isPassing(report)) return { status: 'inconclusive', evidence: 'see the failure above' }

  const rows = results
    .flatMap((result) => result.actions)
    .filter(({ action, occurred }) => actions.includes(action) && occurred > 0)
  if (rows.length === 0) return NOT_RUN
  const transitions = rows.reduce((sum, { occurred }) => sum + occurred, 0)
  const covered = new Set(rows.map(({ action }) => action)).size
  return {
    status: 'ok',
    evidence: `${covered} of ${actions.length} rules match in ${plural(transitions, 'transition')}`,
  }
}

/** Formats the closing lines, with the parts of Raft in the order of the paper. */
export const showSummary = (
  report: ConformanceReport,
  safety: SummaryLine,
  replay: SummaryLine,
): readonly string[] => {
  const lines = Object.entries({
    'Elections (§5.2)': partLine(report, 'Elections'),
    'Replication (§5.3)': partLine(report, 'Replication'),
    'Safety (§5.4)': safety,
    'Membership changes (§6)': partLine(report, 'Membership changes'),
    'Compaction (§7)': partLine(report, 'Compaction'),
    'Clients (§8)': partLine(report, 'Clients'),
    "Ongaro's raft.tla": replay,
  })
  const titleWidth = Math.max(...lines.map(([title]) => title.length))
  const statusWidth = Math.max(...lines.map(([, { status }]) => status.length))
  return lines.map(([title, { status, evidence }]) =>
    `${title.padEnd(titleWidth)}  ${status.padEnd(statusWidth)}  ${evidence}`.trimEnd(),
  )
}
