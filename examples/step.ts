/**
 * A run as a fold over events: a follower wins an election, and commits a client's command.
 *
 * In a clone, run `npm run build` and `node build/examples/step.js`. In a project that has the
 * package, fp-ts, typescript and @types/node, copy this file to step.mts and run:
 *
 *   npx tsc --strict --module nodenext --types node step.mts && node step.mjs
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as RA from 'fp-ts/lib/ReadonlyArray.js'
import { configure, emptyDisk, type Event, type Message, recover, step } from 'raft-conformance'

const configured = configure({ initialVoters: ['s1', 's2', 's3'] })
if (E.isLeft(configured)) throw new Error(configured.left)
const constants = configured.right
const follower = recover(constants, 's1', emptyDisk(constants))

const fromS2 = { source: 's2', dest: 's1', term: 1 }
const vote: Message = { ...fromS2, type: 'RequestVoteResponse', voteGranted: true }
const acknowledgment: Message = {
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
const events: Event[] = [
  { _tag: 'ElectionTimeout' },
  { _tag: 'Receive', message: vote },
  { _tag: 'ClientRequest', value: 'x' },
  { _tag: 'Receive', message: acknowledgment },
]
const leader = pipe(
  events,
  RA.reduce(follower, (server, event) => step(constants, server, event).server),
)
console.log(leader.role._tag, leader.commitIndex, leader.machine.state) // Leader 1 x
// #endregion
