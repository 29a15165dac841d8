/** Test cases that random walks do not reach, because a disk has to stall for two terms. */
import type { Label } from '../../src/raft/Actions.ts'
import { serverIds } from '../../src/sim/Config.ts'
import { type Fields, labelOf } from './Serialize.ts'
import type { Message } from '../../src/raft/Message.ts'
import { core, settingOf, stateAfter, type VectorCase } from './Step.ts'

const i = 's2'

const receive = (type: Message['type'], source: string, term: number, fields: Fields): Label =>
  labelOf(i, { action: `Handle${type}`, message: { type, source, dest: i, term, ...fields } })

const heartbeat = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 }

const firstEntry = (leader: string, term: number, entryTerm = term): Label =>
  receive('AppendEntriesRequest', leader, term, {
    ...heartbeat,
    entries: [{ term: entryTerm, value: `a${entryTerm}` }],
  })

const election = (term: number): readonly Label[] => [
  { action: 'Timeout', i },
  receive('RequestVoteResponse', 's1', term, { voteGranted: true }),
]

const command = (v: string): Label => ({ action: 'ClientRequest', i, v })

const write: Label = { action: 'CompleteWrite', i }

const scripted = (servers: number, run: readonly Label[], input: Label): VectorCase => ({
  ...stateAfter(core, settingOf(['AsynchronousStorage'], serverIds(servers)), i, run),
  input,
})

export const scriptedCases = (): readonly VectorCase[] => [
  // As in Figure 8, s5 replaces the entry of s1. Before that is written, s1 restores the entry.
  scripted(
    5,
    [
      firstEntry('s1', 1),
      write,
      firstEntry('s5', 2),
      receive('AppendEntriesRequest', 's1', 3, { ...heartbeat, prevLogIndex: 1, prevLogTerm: 1 }),
    ],
    firstEntry('s1', 3, 1),
  ),
  // The server leads again while its disk still has the replaced entries of its first term.
  scripted(
    3,
    [
      ...election(1),
      command('a1'),
      command('b1'),
      write,
      write,
      firstEntry('s1', 2),
      ...election(3),
      command('b3'),
    ],
    receive('AppendEntriesResponse', 's1', 3, { success: true, matchIndex: 2 }),
  ),
]
