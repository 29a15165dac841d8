import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { executeRun } from '../../src/fuzz/AdapterRun.ts'
import { createClient } from '../../src/fuzz/Client.ts'
import { recordedSchedule } from '../../src/fuzz/RecordedSchedule.ts'
import { shrinkRun } from '../../src/fuzz/Shrink.ts'
import { createSpecCache } from '../../src/check/RaftModel.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import type { InitRequest } from '../../src/trace/Adapter.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import { type AdapterEvent, coreAdapter, inMemoryAdapter } from './coreAdapter.ts'

const specFor = createSpecCache(await raftSpecification())

/** Shrinks a run of the core that panics at a command, or at a vote request after a vote in the same term. */
const shrunk = async (cluster: InitRequest, lines: readonly TraceLine[], sizes?: number[]) => {
  const core = coreAdapter({ grain: 'step' })
  const respond = (line: string): string => {
    const { init, event } = JSON.parse(line) as { init?: InitRequest; event?: AdapterEvent }
    if (init && sizes?.includes(init.servers.length) === false) return '{"refused":"no"}'
    const response = core(line)
    const hasVoted = response.includes(`"term":${event?.message?.term ?? ''},"voteGranted":false`)
    if (event?.action === 'ClientRequest' || hasVoted) throw new Error('panic')
    return response
  }
  const timeouts = { initTimeout: 1, responseTimeout: 1 }
  const client = createClient(() => inMemoryAdapter(respond), timeouts)
  const harness = { client, specFor, policy: {} }
  const schedule = recordedSchedule(lines)
  const run = await executeRun(harness, { cluster, schedule, mode: 'schedule' })
  if (E.isLeft(run) || 'refused' in run.right) throw new Error('expected a run')
  return (await shrinkRun(harness, run.right, () => false))?.run
}

const election = (server: string, ...voters: readonly string[]): readonly TraceLine[] => [
  { server, action: 'Timeout' },
  ...voters.flatMap((voter): readonly TraceLine[] => [
    { server: voter, message: { type: 'RequestVoteRequest', source: server } },
    { server, message: { type: 'RequestVoteResponse', source: voter } },
  ]),
]

const servers = ['s1', 's2', 's3', 's4', 's5']
const command: TraceLine = { server: 's5', action: 'ClientRequest' }

test('shrinking removes any server, even an initial voter, and renames the others', async (t) => {
  const cluster: InitRequest = {
    servers: [...servers, 's6'],
    initialVoters: servers,
    options: ['SingleServerChanges'],
  }
  const run = await shrunk(cluster, [...election('s5', 's2', 's4'), command])
  t.deepEqual([run?.header.servers, run?.header.initialVoters], [['s1'], ['s1']])
  t.like(run?.lines, [{ action: 'Timeout' }, { server: 's1', action: 'ClientRequest' }])
})

test('shrinking removes two servers at once if the adapter refuses even sizes', async (t) => {
  const lines = [...election('s5', 's2', 's4'), command]
  const run = await shrunk({ servers, options: [] }, lines, [3, 5])
  t.deepEqual([run?.header.servers.length, run?.lines.length], [3, 4])
})

test('shrinking removes an election whose steps are not adjacent', async (t) => {
  const campaignTwice = (server: string): readonly TraceLine[] => [
    { server, action: 'Timeout' },
    { server, action: 'Timeout' },
    { server: 's3', message: { type: 'RequestVoteRequest', source: server, term: 2 } },
  ]
  const lines = [...campaignTwice('s1'), ...campaignTwice('s2')]
  const run = await shrunk({ servers: servers.slice(0, 3), options: [] }, lines, [3])
  t.deepEqual(
    run?.lines.map(({ action, message }) => message?.term ?? action),
    ['Timeout', 1, 'Timeout', 1],
  )
})
