/** Checks what a replay of the golden traces reaches in a correct Raft, and what it catches in a faulty one. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { SITUATION_TRACES } from '../../scripts/generate/GoldenTraces.ts'
import { mapStep } from '../../scripts/mutants/Patch.ts'
import { failureName } from '../../src/fuzz/Failure.ts'
import type { OptionName } from '../../src/raft/Constants.ts'
import { HandlePreVoteRequest } from '../../src/raft/PreVote.ts'
import { SITUATIONS } from '../../src/safety/situations/Situations.ts'
import { fuzzOn } from '../cli/fuzz/fuzzOn.ts'
import {
  coreWithHistory,
  goldenMutants,
  goldenTracesFor,
  optionsOf,
  readGolden,
  replayOnMutant,
  reportingCore,
  survivorKindOf,
  SURVIVORS,
} from './GoldenReplay.ts'
import { runOn } from './Runs.ts'

const BASE: readonly OptionName[] = ['Compaction', 'SingleServerChanges']

/** Sets of options, each with the situations that a replay does not reach. */
const MISSED: readonly (readonly [readonly OptionName[], string])[] = [
  [BASE, 'crash-during-step'],
  [[...BASE, 'LeaderNoOp'], 'crash-during-step'],
  [['Compaction', 'JointConsensus', 'PreVote'], 'crash-during-step'],
  [
    [...BASE, 'LeaderNoOp', 'PreVote', 'CheckQuorum', 'ConflictHint', 'Pipelining'],
    'crash-during-step',
  ],
  [
    [...BASE, 'LeaderNoOp', 'PreVote', 'CheckQuorum', 'LeadershipTransfer', 'ReadIndex'],
    'crash-during-step, read-on-new-leader',
  ],
]

for (const [options, missed] of MISSED)
  test.serial(
    `a verbose replay shows the situations reached with ${options.join(', ')}`,
    async (t) => {
      const paths = goldenTracesFor(options).map(({ name }) => `traces/golden/${name}.ndjson`)
      const files = Object.fromEntries(paths.map((path) => [path, readFileSync(path, 'utf8')]))
      const { code, stdout, stderr } = await fuzzOn(
        reportingCore({ options }),
        [...paths, '--verbose'],
        files,
      )
      t.is(code, 0, stdout + stderr)
      t.is(/Not reached:[^]*situations +(.*)/.exec(stdout)?.[1], missed, stdout)
      t.regex(stdout, /change-during-change \d/)
    },
  )

for (const suffix of ['', '-no-op'])
  test.serial(
    `the core follows each scenario${suffix} into the situation that it is named for`,
    async (t) => {
      for (const name of Object.keys(SITUATION_TRACES)) {
        const run = await runOn(reportingCore({}), readGolden(name + suffix).plan)
        t.like(run, { failure: undefined, skipped: 0, hasRecovered: true }, name)
        for (const situation of SITUATIONS.filter((it) => name.endsWith(it)))
          t.truthy(run.results?.safety.situations[situation].steps, name)
      }
    },
  )

test.serial(
  'a replay catches a transferring leader that leads on in the term of a pre-vote',
  async (t) => {
    const leadsOn = mapStep(HandlePreVoteRequest, (step, { role, currentTerm }, { m }) =>
      role._tag === 'Leader' && role.transferTarget !== null && m.term - 1 > currentTerm
        ? { ...step, server: { ...step.server, currentTerm: m.term - 1 } }
        : step,
    )
    for (const suffix of ['', '-no-op']) {
      const { plan } = readGolden(`elections/pre-vote-during-transfer${suffix}`)
      const { failure } = await runOn(
        reportingCore({ rules: { HandlePreVoteRequest: leadsOn } }),
        plan,
      )
      t.is(failure && failureName(failure), 'ElectionSafety')
    }
  },
)

const caught = goldenMutants.filter((mutant) => survivorKindOf(mutant) === undefined)

for (const mutant of caught)
  test.serial(`a replay catches ${mutant.name}, with and without LeaderNoOp`, async (t) => {
    t.truthy(await replayOnMutant(mutant, []))
    t.truthy(await replayOnMutant(mutant, ['LeaderNoOp']))
  })

test.serial(
  'the adapter that shows the mutants of ApplyEntry passes without a mutant',
  async (t) => {
    for (const { name, plan } of goldenTracesFor(['LeaderNoOp']))
      t.like(await runOn(coreWithHistory({}), plan), { failure: undefined }, name)
  },
)

const named = (names: readonly string[]) => goldenMutants.filter(({ name }) => names.includes(name))

for (const mutant of named(SURVIVORS['needs a state machine that lags behind commitIndex']))
  test.serial(`a replay catches ${mutant.name} if ApplyEntry is not automatic`, async (t) => {
    const waitsFor = ['ApplyEntry'] as const
    t.truthy(await replayOnMutant(mutant, [], { waitsFor }))
    t.falsy(await replayOnMutant({ ...mutant, replaces: {} }, [], { waitsFor }))
  })

for (const mutant of named(SURVIVORS['shows only as a benign deviation']))
  test.serial(`a replay reports a benign deviation for ${mutant.name}`, async (t) => {
    const kinds = new Set<string>()
    for (const { plan } of goldenTracesFor(optionsOf(mutant))) {
      const { results } = await runOn(reportingCore({ rules: mutant.replaces }), plan)
      for (const { kind } of results?.conformance?.deviations ?? []) kinds.add(kind)
    }
    t.deepEqual([...kinds], ['benign'])
  })

test('the guide states the share of the mutants that a replay catches', (t) => {
  const percent = Math.round((100 * caught.length) / goldenMutants.length)
  t.regex(
    readFileSync('docs/check/adapters.md', 'utf8'),
    new RegExp(
      `catches ${caught.length} of the core's ${goldenMutants.length} mutants .*\\(${percent}%\\)`,
    ),
  )
})
