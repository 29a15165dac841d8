/** A small Raft that logs the quick start's fields, with one common bug for each situation. */
import type { Situation } from '../../../src/safety/situations/Situations.ts'
import type { ObservedEntry, ObservedMessage } from '../../../src/trace/Observed.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'

const createServer = (id: string, ids: readonly string[], bug: Situation | undefined) => {
  const peers = ids.filter((peer) => peer !== id)
  const perPeer = (n: number) => Object.fromEntries(peers.map((peer) => [peer, n]))
  let role: 'Follower' | 'Candidate' | 'Leader' = 'Follower'
  let [currentTerm, commitIndex] = [0, 0]
  let votedFor = null as string | null
  let log: readonly ObservedEntry[] = []
  let votes: readonly string[] = []
  let [nextIndex, matchIndex] = [perPeer(1), perPeer(0)]
  let disk = { currentTerm, votedFor, log }
  const saveUnless = (forgetful: Situation): void => {
    if (bug !== forgetful) disk = { currentTerm, votedFor, log }
  }
  const termAt = (index: number): number => log[index - 1]?.term ?? 0
  const logEnd = () => ({ lastLogIndex: log.length, lastLogTerm: termAt(log.length) })
  const to = (dest: string, fields: ObservedMessage) => ({
    source: id,
    dest,
    term: currentTerm,
    ...fields,
  })

  const vote = (
    { source = '', term, lastLogIndex = 0, lastLogTerm = 0 }: ObservedMessage,
    isNewTerm: boolean,
  ) => {
    const isLongEnough = lastLogIndex >= log.length || bug === 'shorter-log'
    const isUpToDate =
      lastLogTerm > termAt(log.length) ||
      (isLongEnough && (lastLogTerm === termAt(log.length) || bug === 'longer-older-log'))
    const isFree =
      (votedFor ?? source) === source || (bug === 'second-candidate' && votedFor !== id)
    const voteGranted = term === currentTerm && isFree && isUpToDate
    if (voteGranted) {
      votedFor = source
      if (isNewTerm) disk = { currentTerm, votedFor, log }
      else saveUnless('restart-after-vote')
    }
    return [to(source, { type: 'RequestVoteResponse', voteGranted })]
  }

  const countVote = ({ source = '', term, voteGranted }: ObservedMessage): void => {
    if (role !== 'Candidate' || !voteGranted || (term !== currentTerm && bug !== 'stale-vote'))
      return
    if (!votes.includes(source) || bug === 'duplicate-vote') votes = [...votes, source]
    if (2 * votes.length <= ids.length) return
    role = 'Leader'
    nextIndex = perPeer(log.length + 1)
    if (bug !== 'reelected-leader') matchIndex = perPeer(0)
  }

  const append = (m: ObservedMessage) => {
    const { source = '', prevLogIndex = 0, entries = [], leaderCommit = 0 } = m
    const rejection = [to(source, { type: 'AppendEntriesResponse', success: false, matchIndex: 0 })]
    if (m.term !== currentTerm && bug !== 'stale-leader') return rejection
    if (role === 'Candidate' && bug === 'candidate-loses') votedFor = null
    role = 'Follower'
    const skipsCheck = bug === (entries.length === 0 ? 'mismatched-heartbeat' : 'mismatched-append')
    if (prevLogIndex > log.length || (termAt(prevLogIndex) !== m.prevLogTerm && !skipsCheck))
      return rejection
    const last = prevLogIndex + entries.length
    if (
      entries.some(
        ({ term }, k) => termAt(prevLogIndex + 1 + k) !== term || bug === 'delayed-append',
      )
    )
      log = [
        ...log.slice(0, prevLogIndex),
        ...entries,
        ...(bug === 'conflicting-suffix' ? log.slice(last) : []),
      ]
    saveUnless('restart-after-append')
    const verified = bug === 'commit-beyond-request' ? log.length : last
    commitIndex = Math.max(commitIndex, Math.min(leaderCommit, verified))
    return [to(source, { type: 'AppendEntriesResponse', success: true, matchIndex: last })]
  }

  const countReplica = ({
    source = '',
    term,
    success,
    matchIndex: index = 0,
  }: ObservedMessage): void => {
    if (role !== 'Leader' || index > log.length) return
    if (term !== currentTerm && !(success && bug === 'stale-acknowledgment')) return
    const match = Math.max(
      matchIndex[source] ?? 0,
      success && bug === 'partial-acknowledgment' ? log.length : index,
    )
    matchIndex = { ...matchIndex, [source]: match }
    nextIndex[source] = Math.max(match + 1, (nextIndex[source] ?? 0) - (success ? 0 : 2))
    const stored =
      [log.length, ...Object.values(matchIndex)].sort((a, b) => b - a)[ids.length >> 1] ?? 0
    if (termAt(stored) === currentTerm || bug === 'old-term-on-majority')
      commitIndex = Math.max(commitIndex, stored)
  }

  const line = (
    input: Omit<TraceLine, 'server'>,
    sent: readonly ObservedMessage[] = [],
  ): TraceLine => ({
    server: id,
    ...input,
    state: {
      currentTerm,
      votedFor,
      role,
      commitIndex,
      ...logEnd(),
      ...(role === 'Leader' && { matchIndex }),
    },
    sent,
  })

  return {
    isLeader: () => role === 'Leader',
    receive: (message: ObservedMessage) => {
      const { type, term = 0 } = message
      const ignoresTerm = bug === 'higher-term-response' && type === 'AppendEntriesResponse'
      const isNewTerm = term > currentTerm
      if (isNewTerm && !ignoresTerm) {
        ;[currentTerm, votedFor, role] = [term, null, 'Follower']
        saveUnless('restart-after-new-term')
      }
      const input = { message, ...(type && { action: `Handle${type}` as const }) }
      if (type === 'RequestVoteRequest') return line(input, vote(message, isNewTerm))
      if (type === 'AppendEntriesRequest') return line(input, append(message))
      if (type === 'RequestVoteResponse') countVote(message)
      else countReplica(message)
      return line(input)
    },
    campaign: () => {
      ;[currentTerm, votedFor, role, votes] = [currentTerm + 1, id, 'Candidate', [id]]
      saveUnless('restart-after-campaign')
      return line(
        { action: 'Timeout' },
        peers.map((peer) => to(peer, { type: 'RequestVoteRequest', ...logEnd() })),
      )
    },
    propose: (v: string) => {
      log = [...log, { term: currentTerm, value: v }]
      saveUnless('restart-after-command')
      return line({ action: 'ClientRequest', args: { v } })
    },
    replicate: (limit: number) => {
      const requests = Object.entries(nextIndex).map(([peer, next]) =>
        to(peer, {
          type: 'AppendEntriesRequest',
          prevLogIndex: next - 1,
          prevLogTerm: termAt(next - 1),
          entries: log.slice(next - 1, next - 1 + limit),
          leaderCommit: commitIndex,
        }),
      )
      return line({ action: 'AppendEntries' }, requests)
    },
    restart: () => {
      ;({ currentTerm, votedFor, log } = disk)
      ;[role, commitIndex, matchIndex] = ['Follower', 0, perPeer(0)]
      return line({ action: 'Restart' })
    },
  }
}

/** Returns a random run with partitions, restarts, and delayed and duplicated messages. */
export const plantedRun = (
  ids: readonly string[],
  seed: number,
  bug?: Situation,
): readonly TraceLine[] => {
  let random = seed
  const below = (n: number): number => (random = (random * 48_271) % 2_147_483_647) % n
  const servers = ids.map((id) => createServer(id, ids, bug))
  const lines: TraceLine[] = []
  const inFlight: ObservedMessage[] = []
  const everSent: ObservedMessage[] = []
  let isolated: string | undefined
  const deliver = (m: ObservedMessage | undefined) =>
    m === undefined || m.source === isolated || m.dest === isolated
      ? undefined
      : servers[ids.indexOf(m.dest ?? '')]?.receive(m)
  const step = (): TraceLine | undefined => {
    const [server, roll] = [servers[below(ids.length)], below(100)]
    if (roll < 60) return deliver(inFlight.splice(below(3), 1)[0])
    if (roll < 65) return deliver(everSent.at(-1 - below(40)))
    if (roll < 66) return server?.restart()
    if (!server?.isLeader()) return roll < 69 ? server?.campaign() : undefined
    return roll < 80 ? server.propose(`v${lines.length}`) : server.replicate(below(5))
  }
  while (lines.length < 300) {
    if (below(60) === 0) isolated = ids[below(ids.length + 1)]
    const line = step()
    if (line === undefined) continue
    lines.push(line)
    for (const messages of [inFlight, everSent]) messages.push(...(line.sent ?? []))
  }
  return lines
}
