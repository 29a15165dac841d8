/** Tests adapters that report values which the specification does not have. */
import test from 'ava'
import { mutants } from '../../../scripts/mutants/mutants.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import { checkFiles } from '../check/RunCheck.ts'
import { basic, firstIn, fuzzOn, type Responder, savedRun, searchOnly, traceOf } from './fuzzOn.ts'

const LEFTOVERS: Readonly<Record<string, (state: ObservedState, id: string) => ObservedState>> = {
  'votes outside an election': ({ role }, id) =>
    role === 'Candidate' ? {} : { votesGranted: [id] },
  'progress on a server that does not lead': ({ role }) =>
    role === 'Leader' ? {} : { nextIndex: { s1: 0 }, matchIndex: { s1: 7 } },
  "a leader's own progress": ({ role, nextIndex, matchIndex }, id) =>
    role === 'Leader'
      ? { nextIndex: { ...nextIndex, [id]: 0 }, matchIndex: { ...matchIndex, [id]: 7 } }
      : {},
}

for (const [name, leftovers] of Object.entries(LEFTOVERS))
  test(`an adapter may report ${name}`, async (t) => {
    const respond = basic({ show: (state, { id }) => ({ ...state, ...leftovers(state, id) }) })
    const { code, stdout, stderr } = await fuzzOn(respond, searchOnly(2))
    t.is(code, 0, stdout + stderr)
  })

const configuration = { voters: ['s1'], learners: ['2'] }

const UNKNOWN_IDS: Readonly<Record<string, ObservedState>> = {
  votedFor: { votedFor: '2' },
  votesGranted: { votesGranted: ['2'] },
  nextIndex: { nextIndex: { 2: 5 } },
  transferTarget: { transferTarget: '2' },
  configuration: { configuration },
  snapshot: { snapshot: { configuration } },
  log: { log: [{ configuration }] },
  logTail: { logTail: { from: 1, entries: [{ configuration }] } },
}

for (const [name, state] of Object.entries(UNKNOWN_IDS))
  test(`an unknown server ID in ${name} is a protocol error`, async (t) => {
    for (const phase of ['gallery', 'search']) {
      const respond = basic({ show: ({ role }) => ({ role, ...state }) })
      const { code, stderr } = await fuzzOn(respond, ['--only', phase, '--runs', '1'])
      t.is(code, 2)
      t.regex(stderr, /^the adapter failed: .* "2", expected one of s1.*use the ids from "init"/)
    }
  })

test("an unknown server ID in a message's configuration is a deviation", async (t) => {
  const core = basic({ options: ['SingleServerChanges'] })
  const respond: Responder = (line) => core(line).replace(/("sent":.*?"voters":\[)/, '$1"2",')
  const { code, stdout } = await fuzzOn(respond, firstIn(10))
  t.is(code, 1)
  t.regex(stdout, /AppendEntriesRequest\.entries-different/)
})

test("an unknown server ID in a trace's configuration is a deviation", async (t) => {
  const state = { currentTerm: 1, commitIndex: 0, configuration }
  const header = { servers: ['s1'], options: ['SingleServerChanges'] }
  const { code, stdout } = await checkFiles(
    traceOf(header, { server: 's1', action: 'Timeout', state, sent: [] }),
  )
  t.is(code, 1)
  t.regex(stdout, /unexplained: Timeout\.configuration-different/)
})

test('a saved run can be replayed and checked if the digest has no lastApplied', async (t) => {
  const rules = mutants.find(({ name }) => name === 'VoteOfTheOldTermKept')?.replaces ?? {}
  const core = basic({ rules, show: ({ lastApplied: _, ...state }) => state })
  const respond: Responder = (line) => core(line).replace('"sent":', '"digest":"[]",$&')
  const saved = savedRun((await fuzzOn(respond, firstIn(5))).files)
  t.like(await fuzzOn(respond, ['run.ndjson'], saved), { code: 1 })
  t.like(await checkFiles(saved), { code: 1 })
})
