/** Tests that a saved run fails while its bug is there, and passes once it is fixed. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { answeringClients } from '../../../scripts/mutants/faultyApplications.ts'
import { servingClients } from '../../../scripts/mutants/ClientService.ts'
import { faultyCores } from '../../../scripts/mutants/faultyCores.ts'
import { version } from '../../../src/cli/version.ts'
import { configurationUpTo } from '../../../src/raft/ServerConfiguration.ts'
import { coreAdapter, type CoreAdapterOptions } from '../../fuzz/coreAdapter.ts'
import { slowTest, sweep } from '../../Sweep.ts'
import { basic, firstIn, fuzzOn, type Responder, savedRun, traceOf } from './fuzzOn.ts'

const plantedBug = (bug: string) => faultyCores.find(({ name }) => name === bug)?.core ?? {}

/** Returns a core that reports everything that a gallery test may need. */
const reporting = (config: Partial<CoreAdapterOptions> = {}): Responder => {
  let isLate = false
  const respond = coreAdapter({
    grain: 'step',
    waitsFor: ['ApplyEntry'],
    executes: true,
    reportsReads: true,
    application: answeringClients(),
    show: (state, s) =>
      isLate ? state : { ...state, configuration: configurationUpTo(s, s.log.length) },
    ...config,
  })
  return (line) => {
    if (line.startsWith('{"init"')) isLate = line.includes('ConfigurationAppliedLate')
    // This adapter serves no read in the step that applies an entry.
    return respond(line).replace('"ready":true', '$&,"mayDecline":["ServeRead"]')
  }
}

const REJOINS = 'ResponseFromBeforeRemovalCounts'

/** The core never resets a removed server's progress, so this fix also drops the old response. */
const droppingOldResponse = (): Responder => {
  const respond = reporting(plantedBug(REJOINS))
  let hasRejoined = false
  return (line) => {
    hasRejoined = line.startsWith('{"event"') && (hasRejoined || line.includes('"AddServer"'))
    return hasRejoined && line.includes('"source":"s3"') ? '{"lost":"old"}' : respond(line)
  }
}

const replay = (respond: Responder, text: string, ...flags: readonly string[]) => {
  // With this clock, there is no time for shrinking.
  let nowMs = 0
  const given = { 'run.ndjson': text }
  return fuzzOn(respond, ['run.ndjson', ...flags], given, { now: () => (nowMs += 60_000) })
}

/** Returns a trace that runs one gallery test. */
const naming = (gallery: string): string =>
  traceOf({ servers: ['s1'], note: { gallery } }, { server: 's1', action: 'Timeout' })['run.ndjson']

const IMPOSSIBLE = '{"server":"s1","message":{"type":"TimeoutNowRequest","source":"s2"}}\n'

const noteOf = (text: string): unknown =>
  (JSON.parse(text.slice(0, text.indexOf('\n'))) as { note?: unknown }).note

for (const { name, bug, core } of sweep(faultyCores, 3))
  test(`each run that the gallery saves for ${name} fails until that bug is fixed`, async (t) => {
    // Resetting the progress of a server that rejoins is a benign deviation, and the fix keeps it.
    const flags = ['--strict', ...(bug === REJOINS ? ['--accept', 'match-index-lowered'] : [])]
    const { files } = await replay(reporting(core), naming(bug), ...flags)
    const saved = [...files].filter(([file]) => file.startsWith('fuzz-'))
    t.not(saved.length, 0)
    for (const [file, text] of saved) {
      const faulty = await replay(reporting(core), text, ...flags, '--fail-fast')
      const service = core.application?.can && { application: servingClients() }
      const fix = bug === REJOINS ? droppingOldResponse() : reporting(service)
      const fixed = await replay(fix, text, ...flags)
      t.deepEqual([faulty.code, fixed.code], [1, 0], `${file}\n${fixed.stdout}`)
    }
  })

test('a shrunk run whose inputs the fix makes impossible passes only by its gallery test', async (t) => {
  const name = 'VoteWithoutLogCheck'
  const { files } = await fuzzOn(basic(plantedBug(name)), ['run.ndjson', '--fail-fast'], {
    'run.ndjson': naming(name),
  })
  const { 'run.ndjson': saved } = savedRun(files)
  t.like(noteOf(saved), { foundIn: name })
  const { code, stdout } = await replay(basic(), saved + IMPOSSIBLE)
  t.is(code, 0)
  t.regex(stdout, /run\.ndjson:\d+: (skipped|altered) .*; the gallery test \w+ ran instead\n/)
  t.like(await replay(basic(), saved.replace('foundIn', 'other') + IMPOSSIBLE), { code: 3 })
  t.like(await replay(basic(), saved.replace(name, 'ReadServedBeforeCommitInTerm') + IMPOSSIBLE), {
    code: 3,
  })
})

/** Returns an adapter whose requests cannot be shortened. */
const withNotes =
  (respond: Responder): Responder =>
  (line) =>
    respond(line.replace(/,?"note":0/, '')).replaceAll(
      '"type":"AppendEntriesRequest"',
      '$&,"note":0',
    )

test('a run whose test cannot finish after the fix passes by its inputs, if they showed a violation', async (t) => {
  const options = ['LeaderNoOp', 'ReadIndex'] as const
  const [name, read] = ['ReadServedBeforeCommitInTerm', 's2.early']
  /** Queues every read at s2, and lists `served` on the next rejection. */
  const queuing = (served: readonly string[]): Responder => {
    const respond = withNotes(
      basic({ options, reportsReads: true, show: (state) => ({ ...state, readIndex: undefined }) }),
    )
    let [previous, isQueued] = [{}, false]
    return (line) => {
      isQueued &&= line.startsWith('{"event"')
      if (!line.includes('"server":"s2"')) return respond(line)
      if (line.includes('BeginReadRound')) {
        isQueued = true
        return JSON.stringify({ ...previous, sent: [], reads: { begun: [read] } })
      }
      previous = JSON.parse(respond(line)) as object
      const serves = isQueued && line.includes('"success":false')
      return JSON.stringify({ ...previous, ...(serves && { reads: { served } }) })
    }
  }
  const { 'run.ndjson': saved } = savedRun((await replay(queuing([read]), naming(name))).files)
  t.like(noteOf(saved), { gallery: name })
  t.like(await replay(queuing([read]), saved), { code: 1 })
  const { code, stdout } = await replay(queuing([]), saved)
  t.is(code, 0, stdout)
  t.regex(stdout, /0 inputs skipped[^]*the test needs to shorten a request/)
  // Without the violation, nothing shows that these inputs are enough to expose the bug.
  t.like(await replay(queuing([]), saved.replaceAll(`"served":["${read}"]`, '"served":[]')), {
    code: 3,
  })
  t.like(await replay(queuing([]), saved + IMPOSSIBLE), { code: 3 })
})

slowTest('a saved run records the version and the seed, which a replay keeps', async (t) => {
  const faulty = () => basic(plantedBug('TwoVotesInOneTerm'))
  const { files } = await fuzzOn(faulty(), [...firstIn(20), '--seed', '7'])
  const { 'run.ndjson': saved } = savedRun(files)
  t.deepEqual(noteOf(saved), { toolVersion: version, seed: 7 })
  t.deepEqual([...(await replay(faulty(), saved, '--fail-fast')).files.keys()], ['run.ndjson'])
  const longer = await replay(faulty(), `${saved}{"server":"s1","action":"Restart"}\n`)
  t.deepEqual(noteOf(savedRun(longer.files)['run.ndjson']), { toolVersion: version, seed: 7 })
})

test('a run that an earlier release saved without an origin still replays', async (t) => {
  const saved = readFileSync('test/cli/fuzz/saved-by-51ba509b.ndjson', 'utf8')
  const faulty = await replay(basic(plantedBug('TruncatesWithoutConflict')), saved, '--fail-fast')
  t.deepEqual([faulty.code, [...faulty.files.keys()]], [1, ['run.ndjson']])
  t.like(await replay(basic(), saved), { code: 0 })
})
