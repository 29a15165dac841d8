import test from 'ava'
import { showRun } from './ShowCounterexample.ts'

const servers = (s1: string, s2: string): string => `[s1 |-> ${s1}, s2 |-> ${s2}]`
const x = '[term |-> 1, value |-> "x"]'

const request = (fields: string): string =>
  `[type |-> "AppendEntriesRequest", source |-> "s1", dest |-> "s2", term |-> 1, readRound |-> 0, ${fields}]`

test('each state shows only changed variables, and each message only its relevant fields', (t) => {
  const run = [
    { variables: { role: servers('"Follower"', '"Follower"'), log: servers('<<>>', '<<>>') } },
    {
      action: 'BecomeLeader',
      args: ['"s1"'],
      variables: { role: servers('"Leader"', '"Follower"'), log: servers('<<>>', '<<>>') },
    },
    {
      action: 'HandleAppendEntriesRequest',
      args: [request(`entries |-> <<${x}>>`)],
      variables: { role: servers('"Leader"', '"Follower"'), log: servers('<<>>', `<<${x}>>`) },
    },
  ]
  t.deepEqual(showRun(run, undefined), [
    'State 1: initial state',
    '  role = Follower, for each server',
    '  log = <<>>, for each server',
    'State 2: BecomeLeader(s1)',
    '  role[s1] = Leader',
    'State 3: HandleAppendEntriesRequest, s1 to s2',
    '  m: term 1, entries <<1:x>>',
    '  log[s2] = <<1:x>>',
  ])
  const stepsShown = (variable: string): readonly string[] =>
    showRun(run, [variable]).filter((line) => line.startsWith('State'))
  const last = 'State 3: HandleAppendEntriesRequest, s1 to s2'
  t.deepEqual(stepsShown('log'), ['State 1: initial state', last])
  t.deepEqual(stepsShown('role'), ['State 1: initial state', 'State 2: BecomeLeader(s1)', last])
})

test('log entries use the same notation as scenarios', (t) => {
  const joint = '[voters |-> {"s1", "s2"}, newVoters |-> {"s3"}, learners |-> {}]'
  const ofClient = '[term |-> 2, value |-> "x", clientId |-> 1, sequenceNum |-> 3]'
  const log = `<<[configuration |-> ${joint}, term |-> 2], [term |-> 2, value |-> Nil], ${ofClient}>>`
  t.deepEqual(showRun([{ variables: { log } }], undefined), [
    'State 1: initial state',
    '  log = <<2:{s1 s2}+{s3}, 2:no-op, 2:x(1.3)>>',
  ])
})
