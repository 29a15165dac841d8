/** Tests the checker's replacements for BackOff and CommonPrefixLength. */
import test from 'ava'
import { createPut } from '../../src/check/observed/ServerView.ts'
import { checkedRaft, compileRaftSpec, fullRaft } from '../../src/check/RaftModel.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import type { State } from '../../src/tla/Tla.ts'

/** Returns a function that gives the nextIndex of s1 after a rejection from s2. */
const leaderIn = async (model: typeof fullRaft) => {
  const options = ['ConflictHint', 'Compaction'] as const
  const spec = compileRaftSpec(await raftSpecification(model), { servers: ['s1', 's2'], options })
  const { interner } = spec
  const s1 = interner.string('s1')
  const record = (fields: Readonly<Record<string, number>>) =>
    interner.record(Object.entries(fields))
  const initial = spec.initialStates()[0] as State
  return (terms: readonly (number | undefined)[], compacted: number) => {
    const state = createPut(spec)(initial, s1, {
      log: interner.sequence(
        terms.slice(compacted).map((term) => record(term ? { term } : { x: 0 })),
      ),
      snapshot: record({
        lastIncludedIndex: compacted,
        lastIncludedTerm: terms[compacted - 1] ?? 0,
      }),
    })
    const name = model === checkedRaft ? 'BackOffBySearch' : 'BackOff'
    return (conflictTerm: number, conflictIndex: number, next: number) =>
      spec.evaluate(name, [record({ conflictTerm, conflictIndex }), s1, next], state)
  }
}

const upTo = (last: number): readonly number[] => Array.from({ length: last + 1 }, (_, k) => k)

test('BackOffBySearch equals BackOff for every log with up to two entries in each of three terms', async (t) => {
  const leaders = [await leaderIn(fullRaft), await leaderIn(checkedRaft)]
  const logs = [1, 2, 3].reduce<readonly (readonly number[])[]>(
    (all, term) => all.flatMap((log) => [log, [...log, term], [...log, term, term]]),
    [[]],
  )
  for (const log of logs)
    for (const compacted of upTo(log.length)) {
      const [expected, actual] = leaders.map((leader) => {
        const backOff = leader(log, compacted)
        return upTo(4).map((term) => upTo(2).map((k) => [backOff(term, k, 2), backOff(term, k, 9)]))
      })
      t.deepEqual(actual, expected, `terms ${log.join(', ')}, snapshot at ${compacted}`)
    }
})

test('a conflict hint makes the checker read only a few entries', async (t) => {
  // Reading an entry without a term throws. A binary search for the last entry reads only these.
  const hasTerm = (index: number): boolean => Number.isInteger(Math.log2(1024 - index))
  const log = upTo(1022).map((k) => (hasTerm(k + 1) ? 1 : undefined))
  t.is((await leaderIn(checkedRaft))(log, 0)(1, 1, 2000), 1024)
  t.regex(checkedRaft.configuration, /BackOff <- BackOffBySearch/)
})

test('CommonPrefixBySearch equals CommonPrefixLength for all sequences of up to five bits', async (t) => {
  const cluster = { servers: ['s1'] }
  const [full, checked] = [
    compileRaftSpec(await raftSpecification(fullRaft), cluster),
    compileRaftSpec(await raftSpecification(checkedRaft), cluster),
  ]
  const sequences = upTo(62).map((k) => Array.from((k + 1).toString(2).slice(1), Number))
  const lengthsIn = (spec: typeof full, name: string) =>
    sequences.map((a) =>
      sequences.map((b) => spec.evaluate(name, [a, b].map(spec.interner.sequence))),
    )
  t.deepEqual(lengthsIn(checked, 'CommonPrefixBySearch'), lengthsIn(full, 'CommonPrefixLength'))
  t.regex(checkedRaft.configuration, /CommonPrefixLength <- CommonPrefixBySearch/)
})
