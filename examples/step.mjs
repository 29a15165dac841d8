/** One call of `step`: a follower times out, saves its term and vote, and asks its peers for votes. */
import * as t from 'io-ts'
import { configure, emptyDisk, recover, step } from 'raft-conformance'

const machine = {
  codecs: { state: t.string, command: t.string, response: t.null },
  initial: '',
  apply: (state, command) => ({ state: state + command, response: null }),
}
const { right: constants } = configure({ initialVoters: ['s1', 's2', 's3'], machine })
const follower = recover(constants, 's1', emptyDisk(constants))

// #region step
const { server, effects } = step(constants, follower, { _tag: 'ElectionTimeout' })
console.log(server.role._tag, ...effects.map(({ _tag }) => _tag)) // Candidate Persist ResetElectionTimer Send Send
// #endregion
