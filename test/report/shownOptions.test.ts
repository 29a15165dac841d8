/** What a header need not say: the options of a run are told by its lines. */
import test from 'ava'
import { checkTrace } from '../../src/report/checkTrace.ts'
import { headerText, lineText } from '../../src/trace/write.ts'
import { OPTIONS, type TraceLine } from '../../src/trace/RaftTrace.ts'
import { createShownOptions } from '../../src/trace/ShownOptions.ts'
import { validTrace } from '../check/corrupted.ts'

/** Of what it changes a run need not show anything. */
const mayBeUnseen = ['ConfigurationAppliedLate'] as const

test('runs under all options conform without a word of them in the header', async (t) => {
  const seen = new Set<string>()
  for (let seed = 1; seed <= 36; seed++) {
    const { header, lines } = validTrace(seed)
    const { options = [], ...plain } = header
    const shown = createShownOptions()
    lines.forEach(shown.take)
    shown.names().forEach((name) => seen.add(name))
    t.deepEqual(
      shown.names().filter((name) => !options.includes(name)),
      [],
      `seed ${seed}`,
    )
    const { verdict, explanation } = await checkTrace(
      [headerText(plain), ...lines.map(lineText)].join('\n'),
    )
    const isUnseen = mayBeUnseen.some(
      (name) => options.includes(name) && !shown.names().includes(name),
    )
    t.true(verdict === 'conforms' || isUnseen, `seed ${seed}: ${explanation.slice(0, 500)}`)
    t.false(/: breaks /.test(explanation), `seed ${seed}`)
  }
  // These runs have no clients with sessions, and seldom time for a round of catching up.
  t.deepEqual(
    OPTIONS.filter((name) => !seen.has(name) && !['CatchUp', 'ClientSessions'].includes(name)),
    [],
  )
})

test('what one line shows is enough', (t) => {
  const shownBy = (line: Omit<TraceLine, 'server'>) => {
    const shown = createShownOptions()
    shown.take({ server: 's1', ...line })
    return shown.names()
  }
  t.deepEqual(shownBy({ action: 'StartRound' }), ['CatchUp'])
  t.deepEqual(shownBy({ state: { log: [{ term: 1, clientId: 1 }] } }), ['ClientSessions'])
  t.deepEqual(shownBy({ action: 'ServeLeaseRead' }), ['CheckQuorum', 'ReadIndex', 'LeaseRead'])
  t.deepEqual(shownBy({ action: 'AddLearner' }), [])
})

test('a start that lacks what such an option needs is refused', async (t) => {
  const initial = { s1: { currentTerm: 1, role: 'Leader', log: [], nextIndex: {}, matchIndex: {} } }
  const header = { format: 'raft-trace', version: 1, servers: ['s1'], initial }
  const { verdict, line, explanation } = await checkTrace(
    `${JSON.stringify(header)}\n{"server":"s1","action":"BeginReadRound"}`,
  )
  t.deepEqual([verdict, line], ['unusable', 1])
  t.regex(explanation, /lacks readRound/)
})

test('a log that does not begin empty is asked for', async (t) => {
  const asks = { type: 'RequestVoteRequest', source: 's1', dest: 's2', term: 1 }
  const sent = [{ ...asks, lastLogIndex: 1, lastLogTerm: 1 }]
  const header = { format: 'raft-trace', version: 1, servers: ['s1', 's2'], options: [] }
  const lines = [header, { server: 's1', actions: ['Timeout', 'RequestVote'], sent }]
  const { explanation } = await checkTrace(lines.map((line) => JSON.stringify(line)).join('\n'))
  t.regex(
    explanation,
    /If s1 began with an entry in its log, say so of each server in the header, as\n {6}"initial"/,
  )
})
