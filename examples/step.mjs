/** A run as a fold over events: a follower times out, receives a vote, and becomes the leader. */
import { pipe } from 'fp-ts/lib/function.js'
import * as RA from 'fp-ts/lib/ReadonlyArray.js'
import * as t from 'io-ts'
import { configure, emptyDisk, recover, step } from 'raft-conformance'

const machine = {
  codecs: { state: t.string, command: t.string, response: t.null },
  initial: '',
  apply: (state, command) => ({ state: state + command, response: null }),
}
const { right: constants } = configure({ initialVoters: ['s1', 's2', 's3'], machine })
const follower = recover(constants, 's1', emptyDisk(constants))
const vote = { type: 'RequestVoteResponse', source: 's2', dest: 's1', term: 1, voteGranted: true }

// #region step
const leader = pipe(
  [{ _tag: 'ElectionTimeout' }, { _tag: 'Receive', message: vote }],
  RA.reduce(follower, (server, event) => step(constants, server, event).server),
)
console.log(follower.role._tag, leader.role._tag) // Follower Leader
// #endregion
