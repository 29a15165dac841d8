import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import {
  COUNTEREXAMPLES,
  serializeCounterexample,
} from '../../mutants/break/SerializeCounterexample.ts'
import { addressOf, runAt } from '../../../docs/site/playground/Address.ts'
import { pages } from '../../../scripts/pages.ts'
import { PROPERTIES, observeStep } from '../../../src/sim/scenario/Figure3.ts'
import { lastOf, type ScenarioRun } from '../../../src/sim/scenario/Run.ts'
import { specMutants } from '../../mutants/Spec.ts'
import { slowTest } from '../../Sweep.ts'

const violatingMutants = specMutants.flatMap(({ breaks, ...rest }) =>
  breaks ? [{ ...rest, breaks }] : [],
)

const files = new Map(
  readdirSync(COUNTEREXAMPLES).map((file) => [
    `break/${file.replace('.ndjson', '')}`,
    readFileSync(`${COUNTEREXAMPLES}/${file}`, 'utf8'),
  ]),
)

const openRun = async (address: string): Promise<ScenarioRun> => {
  const run = await runAt(address, (name) => Promise.resolve(files.get(name)))
  if (run._tag === 'Left') throw new Error(run.left)
  return run.right
}

test('each counterexample replays at its recorded depth and ends in its violation (regenerate with npm run demo -- break --update)', async (t) => {
  t.is(files.size, violatingMutants.length)
  for (const { name, describe, breaks } of violatingMutants) {
    const run = await openRun(`break/${name}`)
    t.is(run.length, breaks.depth, name)
    t.true(run[0].prose.includes(describe), name)
    const property = PROPERTIES.find(
      (candidate) => candidate.replace(/\W/g, '') === breaks.property,
    )
    if (property) t.true(lastOf(run).violated.includes(property), name)
    t.like(lastOf(run), { otherViolation: property ? undefined : breaks.property }, name)
  }
})

test('Leader Completeness is violated when a stale leader commits an entry that a later leader lacks', async (t) => {
  const [before, last] = (await openRun('break/PreVotesCountAsVotes')).slice(-2)
  const commits = last?.cluster.nodes['s1']?.server
  t.deepEqual(before && commits && observeStep(before.history, commits).violated, [
    'Leader Completeness',
  ])
})

slowTest(
  'the stored counterexamples for the CheckQuorumSafety model match the model checker output',
  async (t) => {
    for (const mutant of violatingMutants.filter(
      ({ breaks }) => breaks.model === 'CheckQuorumSafety',
    ))
      t.is(files.get(`break/${mutant.name}`), await serializeCounterexample(mutant, mutant.breaks))
  },
)

test('every page that prints a counterexample also links to it', (t) => {
  for (const page of pages()) {
    const text = readFileSync(page, 'utf8')
    for (const { name } of violatingMutants.filter(({ name }) =>
      text.includes(`break ${name} --show`),
    ))
      t.true(text.includes(`/learn/playground#break/${name})`), `${page}: ${name}`)
  }
})

test('the caption names the step in which the bug takes effect', async (t) => {
  const run = await openRun('break/VotesTwice')
  t.regex(run[4]?.prose ?? '', /The bug takes effect in step 4\./)
})

test('commands added to a counterexample follow the correct rules and round-trip through the URL', async (t) => {
  const voteOf = (run: ScenarioRun) => lastOf(run).cluster.nodes['s2']?.server.votedFor
  t.is(voteOf(await openRun('break/VotesTwice@4')), 's1')
  const address = 'break/VotesTwice@3;deliver first s1 s2;crash s3'
  const run = await openRun(address)
  t.is(voteOf(run), 's2')
  t.is(addressOf(run), address)
})

test('an invalid counterexample URL reports the unknown counterexample or server', async (t) => {
  await t.throwsAsync(openRun('break/Nothing'), {
    message: /unknown counterexample break\/Nothing/,
  })
  await t.throwsAsync(openRun('break/VotesTwice@3;crash s9'), { message: /unknown server s9/ })
})
