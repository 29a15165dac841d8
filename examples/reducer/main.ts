/** Runs the short `step` on one of three servers, from its election to its first applied entry. */
import { type Constants, initialServer, type Server } from '../../docs/basic/Raft.ts'
import { type BasicEvent, step } from './step.ts'

const constants: Constants = {
  servers: ['s1', 's2', 's3'],
  machine: { initial: null, apply: (state, command) => ({ state: command, response: state }) },
}

// #region run
const fromS2 = { source: 's2', dest: 's1', term: 1 }

const events: readonly BasicEvent[] = [
  { _tag: 'ElectionTimeout' },
  { _tag: 'Receive', message: { ...fromS2, type: 'RequestVoteResponse', voteGranted: true } },
  { _tag: 'ClientRequest', value: 'x' },
  {
    _tag: 'Receive',
    message: { ...fromS2, type: 'AppendEntriesResponse', success: true, matchIndex: 1 },
  },
]

const stepAndPrint = (before: Server, event: BasicEvent): Server => {
  const { server, effects } = step(constants, before, event)
  const names = effects.map(({ _tag }) => _tag).join(', ')
  console.log(`${event._tag} -> ${server.role._tag}, commitIndex ${server.commitIndex}: ${names}`)
  return server
}

events.reduce(stepAndPrint, initialServer(constants, 's1'))
// #endregion
