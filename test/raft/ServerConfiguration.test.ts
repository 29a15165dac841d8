import test from 'ava'
import { stable } from '../../src/raft/Configuration.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import { configurationOf } from '../../src/raft/ServerConfiguration.ts'
import { HandleAppendEntriesRequest } from '../../src/raft/LogReplication.ts'
import {
  aFollower,
  appendRequest,
  configurationEntry,
  entries,
  fromPlain,
  joint,
  type PlainServer,
  run,
} from './Fixtures.ts'

const constants = constantsOf(['s1', 's2', 's3'], { initialVoters: ['s2', 's1'] })
const appliedLate = constantsOf(['s1', 's2', 's3'], {
  initialVoters: ['s1', 's2'],
  options: ['ConfigurationAppliedLate'],
})
const effectiveConfiguration = (s: PlainServer, c: Constants = constants) =>
  configurationOf(c, fromPlain(s, c))

const first = joint(['s1', 's2'], ['s1', 's2', 's3'])
const second = stable(['s1', 's2', 's3'])
const log = [
  ...entries(1),
  configurationEntry(1, first),
  ...entries(1),
  configurationEntry(1, second),
]

test('a server with no configuration entry uses the initial voters', (t) => {
  t.deepEqual(
    effectiveConfiguration(aFollower({ currentTerm: 1, log: entries(1) })),
    stable(['s1', 's2']),
  )
})

// §6
test('bug 34: a server uses the latest configuration in its log, whether or not it is committed', (t) => {
  t.deepEqual(effectiveConfiguration(aFollower({ currentTerm: 1, log })), second)
  t.deepEqual(effectiveConfiguration(aFollower({ currentTerm: 1, log, commitIndex: 2 })), second)
})

test('bug 34: after a truncation, a server falls back to the latest remaining configuration', (t) => {
  const s = aFollower({ currentTerm: 2, log })
  const after = (prevLogIndex: number) => {
    const m = appendRequest({
      term: 2,
      prevLogIndex,
      prevLogTerm: prevLogIndex === 0 ? 0 : 1,
      entries: [{ term: 2, value: 'x' }],
    })
    const step = run(HandleAppendEntriesRequest, s, { m }, constants)
    return step === null ? null : effectiveConfiguration(step.server)
  }
  t.deepEqual([after(4), after(3), after(2)], [second, first, first])
  t.deepEqual(after(1), stable(['s1', 's2']))
  t.deepEqual(after(0), stable(['s1', 's2']))
})

test('with ConfigurationAppliedLate, a server uses the latest applied configuration', (t) => {
  const at = (lastApplied: number) =>
    effectiveConfiguration(
      aFollower({ currentTerm: 1, log, commitIndex: 4, lastApplied }),
      appliedLate,
    )
  t.deepEqual([at(1), at(2), at(3), at(4)], [stable(['s1', 's2']), first, first, second])
})
