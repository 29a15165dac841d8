/** Tests that a saved run is exact and small. */
import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import type { ObservedMessage } from '../../../src/trace/Observed.ts'
import { type AdapterEvent, coreAdapter } from '../../fuzz/coreAdapter.ts'
import { slowTest } from '../../Sweep.ts'
import { specIo } from '../specIo.ts'
import {
  basic,
  firstIn,
  fuzzOn,
  type Responder,
  savedRun,
  searchOnly,
  traceOf,
  withoutCommands,
} from './fuzzOn.ts'

interface NotedMessage {
  readonly type: string
  readonly note?: { readonly copy: number }
}

/** Numbers equal requests in their notes, and panics if a request arrives before an earlier copy. */
const panicsOnOvertaking = (): Responder => {
  const core = coreAdapter({ grain: 'step', options: [] })
  const sent = new Map<string, number>()
  const delivered = new Set<string>()
  const keyOf = (message: NotedMessage) => JSON.stringify({ ...message, note: undefined })
  const numbered = (message: NotedMessage): NotedMessage => {
    const copy = (sent.get(keyOf(message)) ?? 0) + 1
    sent.set(keyOf(message), copy)
    return message.type === 'AppendEntriesRequest' ? { ...message, note: { copy } } : message
  }
  return (line) => {
    const { event } = JSON.parse(line) as { event?: { message?: NotedMessage } }
    if (event === undefined) for (const each of [sent, delivered]) each.clear()
    if (event?.message?.note) {
      if (event.message.note.copy > 1 && !delivered.has(keyOf(event.message)))
        throw new Error('overtaken')
      delivered.add(keyOf(event.message))
    }
    const response = JSON.parse(core(line)) as { sent?: readonly NotedMessage[] }
    return JSON.stringify({ ...response, sent: response.sent?.map(numbered) })
  }
}

slowTest('a saved run tells apart messages that differ only in their notes', async (t) => {
  const { stdout, files } = await fuzzOn(panicsOnOvertaking(), firstIn(20))
  t.regex(stdout, /crash: Error: overtaken\n[^]*shrunk from \d+ to \d events/)
  const saved = savedRun(files)['run.ndjson']
  const replay = (text: string) =>
    fuzzOn(panicsOnOvertaking(), ['run.ndjson'], { 'run.ndjson': text })
  t.regex((await replay(saved)).stdout, /crash: Error: overtaken/)
  t.regex((await replay(saved.replaceAll('newerCopies', 'other'))).stdout, /no bug found/)
})

slowTest(
  'a run that is saved from a gallery test has no timeout that the specification disables',
  async (t) => {
    const core = coreAdapter({
      grain: 'step',
      options: ['PreVote'],
      show: (state) => ({ ...state, heardFromLeader: undefined }),
    })
    const states = new Map<string, object>()
    let idleTimeouts = 0
    // The state machine of s2 is always empty, which only the gallery notices.
    const respond: Responder = (line) => {
      const { event } = JSON.parse(line) as { event?: AdapterEvent }
      const response = JSON.parse(core(line)) as { state?: object }
      if (event === undefined) states.clear()
      else if (response.state !== undefined) {
        const state = withoutCommands(response.state)
        states.set(event.server, state)
        return JSON.stringify({
          ...response,
          state,
          executed: event.server === 's2' || state.lastApplied === 0 ? null : 'x',
        })
      } else if (event.action === 'LeaderContactLapsed') {
        idleTimeouts++
        return JSON.stringify({ state: states.get(event.server) ?? {}, sent: [] })
      }
      return JSON.stringify(response)
    }
    const { stdout, io } = await fuzzOn(respond, ['--only', 'gallery'])
    t.regex(stdout, /^fuzz-RestartKeepsLastAppliedWithoutState\.ndjson: known bug /)
    t.true(idleTimeouts > 0)
    t.is(await main(['check', 'fuzz-RestartKeepsLastAppliedWithoutState.ndjson'], io), 0)
  },
)

test('check accepts a shortened request only if its line says so, and a longer one was sent', async (t) => {
  const request = { type: 'AppendEntriesRequest', source: 's1', dest: 's2', term: 1 }
  const fields = { ...request, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0 }
  const entries = [{ term: 1, value: 'x' }]
  const check = (line: object) => {
    const lines = [
      { format: 'raft-trace', version: 1, servers: ['s1', 's2'] },
      { server: 's1', action: 'Timeout' },
      { server: 's2', action: 'HandleRequestVoteRequest' },
      { server: 's1', action: 'HandleRequestVoteResponse', sent: [] },
      { server: 's1', action: 'ClientRequest', args: { v: 'x' }, sent: [{ ...fields, entries }] },
      { server: 's2', action: 'HandleAppendEntriesRequest', ...line },
    ]
    const text = lines.map((each) => `${JSON.stringify(each)}\n`).join('')
    return main(['check', '--strict', 'run.ndjson'], specIo({ 'run.ndjson': text }).io)
  }
  const message = { ...fields, entries: [] }
  t.not(await check({ message, shortened: true }), 1)
  t.is(await check({ message }), 1)
  t.is(await check({ message: { ...message, leaderCommit: 1 }, shortened: true }), 1)
  t.is(await check({ message: { ...fields, entries }, shortened: true }), 1)
})

test('a replay is inconclusive if a server declines an input that later ones may depend on', async (t) => {
  const core = basic()
  const declines: Responder = (line) =>
    line.includes('"v":"command"')
      ? '{"refused":"busy"}'
      : core(line).replace('"ready":true', '$&,"mayDecline":["ClientRequest"]')
  const inputs = ['Timeout', 'ClientRequest', 'Restart'].map((action) => ({ server: 's1', action }))
  const replay = (length: number) =>
    fuzzOn(declines, ['run.ndjson'], traceOf({ servers: ['s1'] }, ...inputs.slice(0, length)))
  t.like(await replay(3), { code: 3 })
  t.like(await replay(2), { code: 0 })
})

test('the run of a cluster that was stuck from the start passes after the fix', async (t) => {
  const core = basic()
  const deaf: Responder = (line) => (line.includes('"message"') ? '{"lost":"deaf"}' : core(line))
  const { stdout, files } = await fuzzOn(deaf, firstIn(1))
  t.regex(stdout, /the cluster is stuck[^]* to 0 events/)
  t.like(await fuzzOn(basic(), ['run.ndjson'], savedRun(files)), { code: 0 })
})

test('a protocol error names the runs that were saved before it', async (t) => {
  const core = basic()
  let hasCrashed = false
  const respond: Responder = (line) => {
    if (line.includes('"Timeout"')) {
      hasCrashed = true
      throw new Error('panic')
    }
    return hasCrashed && line.includes('"s4"') ? 'a stray line' : core(line)
  }
  const { code, stderr, files } = await fuzzOn(respond, searchOnly(20))
  t.deepEqual([code, files.has('fuzz-crash.ndjson')], [2, true])
  t.regex(stderr, /earlier findings were saved as fuzz-crash\.ndjson/)
})

slowTest(
  'no phase makes up a request, such as one that begins a term without its no-op',
  async (t) => {
    const core = basic({ options: ['LeaderNoOp'] })
    const firstEntries: unknown[] = []
    const respond: Responder = (line) => {
      const { event } = JSON.parse(line) as { event?: { message?: ObservedMessage } }
      const { prevLogTerm, entries: [first] = [] } = event?.message ?? {}
      if (first !== undefined && first.term !== prevLogTerm) firstEntries.push(first.value)
      return core(line)
    }
    t.like(await fuzzOn(respond, ['--runs', '1']), { code: 0 })
    t.deepEqual(new Set(firstEntries), new Set([null]))
  },
)
