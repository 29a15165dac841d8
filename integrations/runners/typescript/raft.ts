/**
 * A minimal Raft server for the test vector runner. Replace it with your own implementation. Set
 * RAFT_BUG=VoteOfAnEarlierTermCounts to inject a bug in which a candidate counts stale votes.
 */
import process from 'node:process'

const hasBug = process.env['RAFT_BUG'] === 'VoteOfAnEarlierTermCounts'

type Entry = { term: number; value: string }
type PerPeer = Record<string, number>

interface State extends Record<'currentTerm' | 'commitIndex' | 'lastApplied', number> {
  role: string
  votedFor: string | null
  log: Entry[]
  votesGranted?: string[]
  nextIndex?: PerPeer
  matchIndex?: PerPeer
}

type Server = Required<State> & { id: string; peers: string[]; timerWasReset: boolean }

type Message = { source: string; term: number } & (
  | { type: 'RequestVoteRequest'; lastLogIndex: number; lastLogTerm: number }
  | { type: 'RequestVoteResponse'; voteGranted: boolean }
  | ({ type: 'AppendEntriesRequest'; entries: Entry[] } & Record<
      'prevLogIndex' | 'prevLogTerm' | 'leaderCommit',
      number
    >)
  | { type: 'AppendEntriesResponse'; success: boolean; matchIndex: number }
)

type Input = { action: string; args?: { j?: string; n?: number; v?: string }; message?: Message }

const termAt = (s: Server, index: number) => s.log[index - 1]?.term ?? 0

const send = (s: Server, type: string, dest: string, fields: object) => [
  { type, source: s.id, dest, term: s.currentTerm, ...fields },
]

const append = (s: Server, m: Message & { type: 'AppendEntriesRequest' }) => {
  if (m.term === s.currentTerm) Object.assign(s, { role: 'Follower', timerWasReset: true })
  if (m.term < s.currentTerm || termAt(s, m.prevLogIndex) !== m.prevLogTerm)
    return { success: false, matchIndex: 0 }
  const firstNew = m.entries.findIndex(({ term }, k) => termAt(s, m.prevLogIndex + k + 1) !== term)
  if (firstNew !== -1)
    s.log = [...s.log.slice(0, m.prevLogIndex + firstNew), ...m.entries.slice(firstNew)]
  const matchIndex = m.prevLogIndex + m.entries.length
  s.commitIndex = Math.max(s.commitIndex, Math.min(m.leaderCommit, matchIndex))
  return { success: true, matchIndex }
}

const receive = (s: Server, m: Message): object[] => {
  if (m.term > s.currentTerm)
    Object.assign(s, { currentTerm: m.term, votedFor: null, role: 'Follower' })
  const isCurrent = m.term === s.currentTerm
  switch (m.type) {
    case 'RequestVoteRequest': {
      const logComparison = m.lastLogTerm - termAt(s, s.log.length) || m.lastLogIndex - s.log.length
      const voteGranted = isCurrent && logComparison >= 0 && [null, m.source].includes(s.votedFor)
      if (voteGranted) Object.assign(s, { votedFor: m.source, timerWasReset: true })
      return send(s, 'RequestVoteResponse', m.source, { voteGranted })
    }
    case 'RequestVoteResponse':
      if ((isCurrent || hasBug) && m.voteGranted)
        s.votesGranted = [...new Set([...s.votesGranted, m.source])].sort()
      return []
    case 'AppendEntriesRequest':
      return send(s, 'AppendEntriesResponse', m.source, append(s, m))
    case 'AppendEntriesResponse': {
      if (!isCurrent || s.role !== 'Leader') return []
      const match = Math.max(s.matchIndex[m.source] ?? 0, m.matchIndex)
      s.matchIndex[m.source] = match
      s.nextIndex[m.source] = Math.max(
        (s.nextIndex[m.source] ?? 1) - (m.success ? 0 : 1),
        match + 1,
      )
      return []
    }
  }
}

const handleInput = (
  s: Server,
  { action, args: { j = '', n = 0, v = '' } = {} }: Input,
): object[] => {
  const isLeader = s.role === 'Leader'
  if (action === 'Timeout' && !isLeader)
    Object.assign(s, {
      role: 'Candidate',
      currentTerm: s.currentTerm + 1,
      votedFor: s.id,
      votesGranted: [s.id],
      timerWasReset: true,
    })
  if (action === 'ClientRequest' && isLeader) s.log.push({ term: s.currentTerm, value: v })
  if (action === 'Restart') Object.assign(s, { role: 'Follower', commitIndex: 0 })
  if (!s.peers.includes(j)) return []
  if (action === 'RequestVote' && s.role === 'Candidate')
    return send(s, 'RequestVoteRequest', j, {
      lastLogIndex: s.log.length,
      lastLogTerm: termAt(s, s.log.length),
    })
  const prevLogIndex = (s.nextIndex[j] ?? 1) - 1
  if (action !== 'AppendEntries' || !isLeader || prevLogIndex + n > s.log.length) return []
  return send(s, 'AppendEntriesRequest', j, {
    prevLogIndex,
    prevLogTerm: termAt(s, prevLogIndex),
    entries: s.log.slice(prevLogIndex, prevLogIndex + n),
    leaderCommit: s.commitIndex,
  })
}

/**
 * Takes the actions that need no input: becoming leader, advancing commitIndex, and applying
 * committed entries.
 */
const takeInternalActions = (s: Server): void => {
  const isMajority = (count: number) => 2 * count > s.peers.length + 1
  if (s.role === 'Candidate' && isMajority(s.votesGranted.length)) {
    s.role = 'Leader'
    for (const peer of s.peers) [s.nextIndex[peer], s.matchIndex[peer]] = [s.log.length + 1, 0]
  }
  for (let index = s.commitIndex + 1; s.role === 'Leader' && index <= s.log.length; index++) {
    const copies = 1 + Object.values(s.matchIndex).filter((match) => match >= index).length
    if (isMajority(copies) && termAt(s, index) === s.currentTerm) s.commitIndex = index
  }
  s.lastApplied = s.commitIndex
}

export const play = (vector: {
  server: string
  servers: string[]
  before: State
  input: Input
}) => {
  const { server: id, servers, before, input } = vector
  const peers = servers.filter((other) => other !== id)
  const s: Server = {
    id,
    peers,
    timerWasReset: false,
    votesGranted: [],
    nextIndex: {},
    matchIndex: {},
    ...before,
  }
  const sent = input.message ? receive(s, input.message) : handleInput(s, input)
  takeInternalActions(s)
  return { after: s, sent, electionTimerReset: s.timerWasReset }
}
