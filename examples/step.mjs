/** A run as a fold over events: a follower wins an election, and commits a client's command. */
import { pipe } from 'fp-ts/lib/function.js'
import * as RA from 'fp-ts/lib/ReadonlyArray.js'
import { configure, emptyDisk, recover, step } from 'raft-conformance'

const { right: constants } = configure({ initialVoters: ['s1', 's2', 's3'] })
const follower = recover(constants, 's1', emptyDisk(constants))

const fromS2 = { source: 's2', dest: 's1', term: 1 }
const vote = { ...fromS2, type: 'RequestVoteResponse', voteGranted: true }
const acknowledgment = {
  ...fromS2,
  type: 'AppendEntriesResponse',
  success: true,
  matchIndex: 1,
  // These fields are required, although basic Raft leaves them at 0.
  conflictTerm: 0,
  conflictIndex: 0,
  readRound: 0,
}

// #region step
const leader = pipe(
  [
    { _tag: 'ElectionTimeout' },
    { _tag: 'Receive', message: vote },
    { _tag: 'ClientRequest', value: 'x' },
    { _tag: 'Receive', message: acknowledgment },
  ],
  RA.reduce(follower, (server, event) => step(constants, server, event).server),
)
console.log(leader.role._tag, leader.commitIndex, leader.machine.state) // Leader 1 x
// #endregion
