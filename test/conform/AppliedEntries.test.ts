import test from 'ava'
import { checkAppliedEntries } from '../../src/conform/AppliedEntries.ts'
import { initialServer } from '../../src/raft/Disk.ts'
import { type Effect, resetElectionTimer } from '../../src/raft/Effect.ts'
import { entryAt, type Entry, fromEntries } from '../../src/raft/Log.ts'
import { constantsOf, type Server } from '../../src/raft/Server.ts'
import type { ClientResponse } from '../../src/raft/StateMachine.ts'
import { applicationMutants } from '../../scripts/mutants/Application.ts'
import { makeModels, killByConform } from '../mutants/Kill.ts'
import { sweep } from '../Sweep.ts'

const log = fromEntries([
  { term: 1, value: 'x' },
  { term: 1, value: 'y' },
  { term: 2, value: 'x' },
])

const at = (lastApplied: number): Server => ({
  ...initialServer(constantsOf(['s1', 's2', 's3']), 's1'),
  log,
  commitIndex: 3,
  lastApplied,
})

/** The response to a command when the register is still empty. */
const reply: ClientResponse = { _tag: 'Executed', response: null }

const apply = (index: number, entry: Entry = entryAt(log, index)): Effect => ({
  _tag: 'Apply',
  index,
  entry,
  reply,
})

test('accepts one Apply effect per newly applied index, in order, among other effects', (t) => {
  t.is(checkAppliedEntries(at(1), at(2), [apply(2)]), undefined)
  t.is(checkAppliedEntries(at(1), at(3), [apply(2), resetElectionTimer, apply(3)]), undefined)
  t.is(checkAppliedEntries(at(2), at(2), [resetElectionTimer]), undefined)
})

test('a restart that lowers lastApplied must not apply entries', (t) => {
  t.is(checkAppliedEntries(at(3), at(0), []), undefined)
  t.regex(
    checkAppliedEntries(at(3), at(0), [apply(1)]) ?? '',
    /advanced by 0, but .* entries is 1$/,
  )
})

test('reports an Apply effect that is missing, duplicated, out of order, or has the wrong entry', (t) => {
  t.regex(
    checkAppliedEntries(at(0), at(2), [apply(1)]) ?? '',
    /advanced by 2, but .* entries is 1$/,
  )
  t.regex(
    checkAppliedEntries(at(0), at(1), [apply(1), apply(1)]) ?? '',
    /advanced by 1, but .* entries is 2$/,
  )
  t.regex(
    checkAppliedEntries(at(0), at(2), [apply(2), apply(1)]) ?? '',
    /applied index 2, expected index 1/,
  )
  t.regex(
    checkAppliedEntries(at(2), at(3), [apply(3, entryAt(log, 1))]) ?? '',
    /does not match the entry/,
  )
  t.regex(
    checkAppliedEntries(at(3), at(4), [apply(4, entryAt(log, 1))]) ?? '',
    /past the end of the log/,
  )
})

test('conform detects every mutant that passes the wrong entries to the state machine', async (t) => {
  const models = makeModels()
  for (const mutant of sweep(applicationMutants, 1)) {
    const outcome = await killByConform(models, mutant, mutant.replaces)
    t.is(outcome._tag, 'Killed', mutant.name)
    t.regex(outcome.detail, /applied/, mutant.name)
  }
})
