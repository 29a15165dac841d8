/** A simulated trace has exactly the results that clients were given for their appended commands. */
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { none } from 'fp-ts/lib/Option.js'
import type { HostEffect } from '../../src/host/HostState.ts'
import type { HostStep } from '../../src/host/HostStep.ts'
import { hasCommand, outcomeUnknown, rejected, reply } from '../../src/host/Requests.ts'
import { noTracedResults, traceResults } from '../../src/host/TracedResults.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { createWaitingRequests } from '../../src/progress/WaitingRequests.ts'
import { defaultConfig } from '../../src/sim/Config.ts'
import { completeHeaderOf, run, start } from '../../src/sim/Simulation.ts'
import { newWorld } from '../../src/sim/World.ts'
import { commandOf } from '../../src/trace/Requests.ts'
import { monitorLines } from '../safety/ScriptedTraces.ts'

test('a rejection is a failure only if the command was appended', (t) => {
  const submissions = ['a', 'b', 'c', 'd'].map((value) => ({
    id: value,
    request: { _tag: 'ClientRequest', value } as const,
  }))
  const queued = traceResults<string>(noTracedResults, { _tag: 'Submit', submissions }, [])
  const labels = ['a', 'b', 'c'].map((v) => ({ action: 'ClientRequest', i: 's1', v }) as const)
  const step: Partial<HostStep> = { labels }
  const record: HostEffect<string> = { _tag: 'Record', step: step as HostStep }
  const appended = traceResults(queued, { _tag: 'Tick' }, [record])
  t.deepEqual(appended.marks, { arrived: ['a', 'b', 'c', 'd'] })
  const replies = [
    reply('a', E.right({ _tag: 'Executed', response: null })),
    reply('b', rejected('NotLeader', none)),
    reply('c', outcomeUnknown(none)),
    reply('d', rejected('NotLeader', none)),
  ]
  const answered = traceResults(appended, { _tag: 'Tick' }, replies)
  t.deepEqual(answered.marks, {}, 'the replies wait for a step')
  const heartbeat: Partial<HostStep> = {
    labels: [{ action: 'AppendEntries', i: 's1', j: 's2', n: 0 }],
  }
  t.deepEqual(
    traceResults(answered, { _tag: 'Tick' }, [{ _tag: 'Record', step: heartbeat as HostStep }]),
    {
      ...noTracedResults,
      marks: { succeeded: [{ command: 'a', value: null }], failed: ['b'], unknown: ['c', 'd'] },
    },
  )
})

test('a simulated run logs each executed command, and the monitor confirms all of them', (t) => {
  const options = optionsNamed(['LeaderNoOp', 'ClientSessions'])
  const config = { ...defaultConfig, options, clients: 3, steps: 1500, crash: 0, partition: 0.01 }
  const executed: string[] = []
  const world = newWorld(config, {
    observe: ({ effects }) => {
      for (const { id, result } of effects.filter((effect) => effect._tag === 'Reply'))
        if (E.isRight(result) && hasCommand(id.request)) executed.push(id.request.value)
    },
  })
  start(world)
  const lines = Array.from(run(world), ({ line }) => line)
  t.true(executed.length > 20)
  t.deepEqual(
    lines.flatMap(({ results }) => results?.succeeded?.map(commandOf) ?? []),
    executed,
  )
  const { rules } = monitorLines(lines, completeHeaderOf(config, { name: 'test' }))
  t.like(rules.SucceededCommandCommitted, { status: 'checked', held: executed.length })
  t.like(rules.ResponseMatchesEntry, { status: 'checked', held: executed.length })
  t.like(rules.ExecutedAtMostOnce, { status: 'checked' })
})

test('with crashes and partitions, the trace has the outcome of exactly the requests that no longer wait', (t) => {
  const options = optionsNamed(['LeaderNoOp', 'ClientSessions', 'ReadIndex', 'CheckQuorum'])
  const config = {
    ...defaultConfig,
    options,
    clients: 3,
    steps: 3000,
    crash: 0.002,
    partition: 0.02,
  }
  const world = newWorld(config)
  start(world)
  const waiting = createWaitingRequests()
  const lines = Array.from(run(world), ({ line }, k) => {
    waiting.add(line, { file: 'run', line: k })
    const { up, results, reads } = world.byId.get(line.server) ?? {}
    // Only the last line of a batch has its arrivals and results.
    if (up && results && reads && line.results) {
      const { queued, appended } = results
      const commands = [...queued, ...appended].filter(({ request }) => hasCommand(request))
      t.is(waiting.at(line.server).length, commands.length + reads.pending.length)
    }
    return line
  })
  t.true(lines.some(({ results }) => results?.unknown) && lines.some(({ reads }) => reads?.refused))
  const { rules, violations } = monitorLines(lines, completeHeaderOf(config, { name: 'test' }))
  t.deepEqual(violations, [])
  t.like(rules.ReadMatchesState, { status: 'checked' })
})
