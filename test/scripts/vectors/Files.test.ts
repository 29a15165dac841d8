import { readFileSync } from 'node:fs'
import test from 'ava'
import { coverageOf, flawsOf } from '../../../scripts/vectors/Coverage.ts'
import { changed, FOLDER, published } from '../../../scripts/vectors/Files.ts'
import { goals } from '../../../scripts/vectors/Goals.ts'
import { agrees, stateShown } from '../../../scripts/vectors/Shown.ts'
import { settingOf, type VectorOption } from '../../../scripts/vectors/Step.ts'
import { chosenOf, outcomeUnder } from '../../../scripts/vectors/Vector.ts'
import type { JsonSchema } from '../../../src/trace/schema.ts'
import { accepts } from '../../trace/schemaChecker.ts'

const vectors = published()

test('the core gets by each run to the state before, and does there what the specification did', (t) => {
  for (const vector of vectors) {
    const chosen = chosenOf(vector)
    t.deepEqual(stateShown(chosen.setting, chosen.before), vector.before, vector.id)
    t.true(agrees(vector.expect, outcomeUnder(chosen.setting, chosen)), vector.id)
  }
})

test('a Raft with many options passes the vectors that `options` and `unless` give it', (t) => {
  const mine: readonly VectorOption[] = [
    'ConflictHint',
    'LeaderNoOp',
    'PreVote',
    'CheckQuorum',
    'LeadershipTransfer',
    'JointConsensus',
    'Compaction',
    'ReadIndex',
  ]
  const has = (option: VectorOption) => mine.includes(option)
  const given = vectors.filter(({ options, unless }) => options.every(has) && !unless.some(has))
  t.true(given.length > vectors.length / 3)
  for (const vector of given)
    t.true(
      agrees(
        vector.expect,
        outcomeUnder(settingOf(mine, vector.servers, vector.initialVoters), chosenOf(vector)),
      ),
      vector.id,
    )
})

test('of a refused input nothing comes', (t) => {
  for (const { id, before, expect } of vectors.filter(({ refused }) => refused))
    t.deepEqual([expect.after, expect.sent, expect.durable], [before, [], {}], id)
})

test('the schema takes the vectors, whose ids differ, and refuses a misspelt variable', (t) => {
  const schema = JSON.parse(readFileSync(`${FOLDER}/v1.schema.json`, 'utf8')) as JsonSchema
  t.true(accepts(schema, vectors))
  t.is(new Set(vectors.map(({ id }) => id)).size, vectors.length)
  t.false(accepts(schema, [{ ...vectors[0], before: { term: 1 } }]))
})

test('without the vectors of Figure 8, its conjunct and its mutant are missed', (t) => {
  const flawsWith = (shows: boolean) =>
    flawsOf(
      coverageOf(
        vectors
          .filter(
            ({ section, bugs }) =>
              section === '5.4.2' && bugs.includes('OldTermCommittedByCounting') === shows,
          )
          .map(chosenOf),
      ),
    ).filter((flaw) => /OldTermCommittedByCounting|TermAt\(i, N\).* is false/.test(flaw))
  t.is(flawsWith(false).length, 2)
  t.deepEqual(flawsWith(true), [])
})

test('an excuse for what a vector shows is a flaw', (t) => {
  const shown = new Map(
    goals.filter(({ name }) => name === 'RepetitionAnsweredAnew').map((goal) => [goal, '8/1']),
  )
  t.deepEqual(flawsOf({ shown, pairs: new Map(), open: [] }), [
    'has an excuse, though 8/1 shows it: RepetitionAnsweredAnew',
  ])
})

test('a vector that would say something else, or is gone, is noticed', (t) => {
  const now = vectors
    .slice(1)
    .map((vector, k) => (k === 0 ? { ...vector, refused: !vector.refused } : vector))
  t.deepEqual(changed(vectors, now), ['5.1/1', '5.1/2'])
})
