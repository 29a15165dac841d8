/** Tests which vectors count as skipped. */
import test from 'ava'
import { isLeft } from 'fp-ts/lib/Either.js'
import { none } from 'fp-ts/lib/Option.js'
import { executeRun } from '../../src/adapter/AdapterRun.ts'
import { createClient } from '../../src/adapter/Client.ts'
import { findSkipReason, vectorPlan } from '../../src/adapter/Vectors.ts'
import { createSpecCache } from '../../src/check/RaftModel.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import type { Rules } from '../../src/raft/Actions.ts'
import { coreAdapter, inMemoryAdapter } from './coreAdapter.ts'

const specFor = createSpecCache(await raftSpecification())

const SOLE_VOTER_WINS = {
  ...{ id: 'election', options: [], runUnless: [], refused: false },
  ...{ servers: ['s1'], initialVoters: ['s1'], server: 's1' },
  ...{ run: [], input: { action: 'Timeout' } },
}

const outcomeOf = async (declined: string, rules: Rules = { BecomeLeader: () => none }) => {
  const core = coreAdapter({ grain: 'step', rules })
  const respond = (line: string) =>
    core(line).replace('"ready":true', `$&,"mayDecline":["${declined}"]`)
  const client = createClient(() => inMemoryAdapter(respond), {
    initTimeout: 1,
    responseTimeout: 1,
  })
  const plan = vectorPlan(SOLE_VOTER_WINS, new Map())
  const run = await executeRun({ client, specFor, policy: {} }, plan)
  if (isLeft(run) || 'refused' in run.right) return 'not run'
  return run.right.failure?.kind ?? (run.right.skipped === 0 ? 'passed' : 'skipped')
}

test('a vector in which a server postpones a listed action is skipped, not passed', async (t) => {
  t.is(await outcomeOf('BecomeLeader'), 'skipped')
  t.is(await outcomeOf('BecomeLeader', {}), 'passed')
  t.is(await outcomeOf('ApplyEntry'), 'omitted')
})

test('a vector is impossible if a leader claims to inherit an entry that it lacked as a candidate', (t) => {
  const receive = (type: string, fields: object) => ({
    message: { type, source: 's2', dest: 's1', term: 2, ...fields },
  })
  const reasonAfter = (lastLogIndex: number) => {
    const run = [receive('RequestVoteRequest', { lastLogIndex, lastLogTerm: 1 })]
    const input = receive('AppendEntriesRequest', { prevLogIndex: 2, prevLogTerm: 1, entries: [] })
    const cluster = { servers: ['s1', 's2'], initialVoters: ['s1', 's2'] }
    return findSkipReason({ ...SOLE_VOTER_WINS, ...cluster, run, input }, [], new Map())
  }
  t.is(reasonAfter(1), 'impossible')
  t.is(reasonAfter(2), 'messages')
})
