/** Tests which timers may expire, and which expiries a server may ignore, with scripted responses. */
import test from 'ava'
import { copiesOf, type ScheduleView } from '../../src/fuzz/Schedule.ts'
import type { ActionName } from '../../src/raft/Actions.ts'
import type { OptionName } from '../../src/raft/Constants.ts'
import {
  accepted,
  act,
  append,
  COMMITTED,
  ELECTED,
  entry,
  FIRST_REQUEST,
  preCampaign,
  preVote,
  preVoteRequest,
  propose,
  receive,
  replicate,
  send,
  type TraceLines,
  vote,
} from '../check/principles/TraceLines.ts'
import { replayOf, runOn, scriptOf } from './Runs.ts'

/** Returns an adapter that responds with the given lines, whatever its inputs. */
const scripted = (does: readonly ActionName[], lines: TraceLines) => {
  const responses = [{ ready: true, does }, ...lines.map(({ state, sent }) => ({ state, sent }))]
  return () => JSON.stringify(responses.shift())
}

/** Gives the inputs of the lines to their scripted adapter. Returns the run's failure, trace and last view. */
const play = async (
  options: readonly OptionName[],
  does: readonly ActionName[],
  lines: TraceLines,
) => {
  const views: ScheduleView[] = []
  function* schedule(view: ScheduleView) {
    views.push(view)
    for (const { server, action = 'Restart', args, message } of lines) {
      const received = message && copiesOf(view.network, message)[0]
      yield received !== undefined && 'type' in received.message
        ? ({ server, action: `Handle${received.message.type}`, received } as const)
        : { server, action, ...(args && { args }) }
    }
  }
  const run = await runOn(scripted(does, lines), scriptOf(options, schedule))
  return { failure: run.failure?.kind, trace: run.lines, view: views[0] }
}

const AUTOMATIC: readonly ActionName[] = ['UpdateTerm', 'BecomeCandidate', 'BecomeLeader']

test('leader contact can expire once more after the checker has inferred its expiry', async (t) => {
  const [poll, heartbeat] = [preVoteRequest('s1', 's2', 1), append('s2', [0, 0])]
  // Like etcd-io/raft, s2 grants a delayed pre-vote for its current term while it hears from s1.
  const granted = [
    preCampaign(poll),
    receive(poll, [preVote(poll, true)]),
    receive(preVote(poll, true), [FIRST_REQUEST], { role: 'Candidate' }),
    receive(FIRST_REQUEST, [vote(FIRST_REQUEST, true)]),
    receive(vote(FIRST_REQUEST, true), [], { role: 'Leader' }),
    send(heartbeat),
    receive(heartbeat, [accepted(heartbeat, 0)]),
    receive(poll, [preVote(poll, true)]),
  ]
  const lapse = { server: 's2', action: 'LeaderContactLapsed' } as const
  const outcomeOf = async (lines: TraceLines) => {
    const { failure, view } = await play(['PreVote', 'CheckQuorum'], AUTOMATIC, lines)
    return [failure, view?.isEnabled(lapse)]
  }
  t.deepEqual(await outcomeOf(granted), [undefined, true])
  t.deepEqual(await outcomeOf([...granted, act('s2', lapse.action)]), [undefined, false])
})

test('a voter may ignore its election timeout only while it is writing its log', async (t) => {
  const request = append('s2', [0, 0], [entry(1)])
  const writing = { role: 'Follower', lastLogIndex: 1, durableIndex: 0 } as const
  const written = { ...writing, durableIndex: 1 }
  const failureAfter = async (...last: TraceLines) => {
    const lines = [...ELECTED, propose('s1'), send(request), receive(request, [], writing), ...last]
    return (await play(['AsynchronousStorage'], AUTOMATIC, lines)).failure
  }
  const completed = act('s2', 'CompleteWrite', written, [accepted(request, 1)])
  t.is(await failureAfter(act('s2', 'Timeout', writing)), undefined)
  t.is(await failureAfter(completed), undefined)
  t.is(await failureAfter(completed, act('s2', 'Timeout', written)), 'checked')
})

const ONE_TIMER: readonly ActionName[] = [...AUTOMATIC, 'LeaderContactLapsed']
const IN_CONTACT = { role: 'Follower', currentTerm: 1, heardFromLeader: true } as const
const OUT_OF_CONTACT = { ...IN_CONTACT, heardFromLeader: false }

test('a non-voter’s election timeout may only end its contact, and a replay repeats that timeout', async (t) => {
  const options = ['SingleServerChanges', 'CheckQuorum'] as const
  const timeoutAfterRemoving = (j: string, state: object = OUT_OF_CONTACT): TraceLines => {
    const voters = ['s1', 's2', 's3'].filter((id) => id !== j)
    const change = { term: 1, configuration: { voters, newVoters: [], learners: [] } }
    const request = append('s2', [2, 1], [change], 2)
    return [
      ...COMMITTED,
      { ...act('s1', 'RemoveServer'), args: { j } },
      send(request),
      receive(request, [accepted(request, 3)], IN_CONTACT),
      act('s2', 'Timeout', state),
    ]
  }
  const does = [...ONE_TIMER, 'AppendEntries'] as const
  const lines = timeoutAfterRemoving('s2')
  const { failure, trace } = await play(options, does, lines)
  t.is(failure, undefined)
  t.like(await runOn(scripted(does, lines), replayOf(options, trace)), { skipped: 0, lines: trace })
  t.like(await play(options, does, timeoutAfterRemoving('s3')), { failure: 'checked' })
  const raisesTerm = timeoutAfterRemoving('s2', { ...OUT_OF_CONTACT, currentTerm: 2 })
  t.like(await play(options, does, raisesTerm), { failure: 'checked' })
})

test('the election timeout of a voter that is writing its log may only end its contact', async (t) => {
  const request = append('s2', [0, 0], [entry(1)])
  const { failure } = await play(['AsynchronousStorage', 'CheckQuorum'], ONE_TIMER, [
    ...ELECTED,
    propose('s1'),
    send(request),
    receive(request, [], { ...IN_CONTACT, durableIndex: 0 }),
    act('s2', 'Timeout', { ...OUT_OF_CONTACT, durableIndex: 0 }),
  ])
  t.is(failure, undefined)
})

test('a leader need not commit any more entries once it has applied its own removal', async (t) => {
  const failureAfterRemoving = async (j: string) => {
    const voters = ['s1', 's2', 's3'].filter((id) => id !== j)
    const change = { term: 1, configuration: { voters, newVoters: [], learners: [] } }
    const lines = [
      ...ELECTED,
      propose('s1'),
      ...replicate(append('s2', [0, 0], [entry(1)]), { commitIndex: 1 }),
      act('s1', 'ApplyEntry'),
      { ...act('s1', 'RemoveServer'), args: { j } },
      propose('s1'),
      ...replicate(append('s2', [1, 1], [change], 1), { commitIndex: 2 }),
      act('s1', 'ApplyEntry'),
      ...replicate(append('s2', [2, 1], [entry(1)], 2), { commitIndex: 2 }),
      ...replicate(append('s3', [0, 0], [entry(1), change, entry(1)], 2), { commitIndex: 2 }),
    ]
    const does = ['UpdateTerm', 'BecomeLeader', 'AdvanceCommitIndex'] as const
    return (await play(['SingleServerChanges', 'ConfigurationAppliedLate'], does, lines)).failure
  }
  t.is(await failureAfterRemoving('s1'), undefined)
  t.is(await failureAfterRemoving('s3'), 'omitted')
})

test('a non-voter’s election timer can fire only if the adapter reports it', async (t) => {
  const mayFire = async (fields: object): Promise<boolean> => {
    const responses = [
      { ready: true, does: AUTOMATIC },
      { state: {}, sent: [], ...fields },
    ]
    let isEnabled = false
    const plan = scriptOf(['SingleServerChanges'], function* (view) {
      yield { server: 's3', action: 'Restart' }
      isEnabled = view.isEnabled({ server: 's3', action: 'Timeout' })
    })
    const cluster = { ...plan.cluster, initialVoters: ['s1', 's2'] }
    await runOn(() => JSON.stringify(responses.shift()), { ...plan, cluster })
    return isEnabled
  }
  t.false(await mayFire({}))
  t.true(await mayFire({ timers: ['election'] }))
})
