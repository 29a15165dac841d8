import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import deepEqual from 'deep-eql'
import { stable } from '../../src/raft/Configuration.ts'
import {
  append,
  appendAll,
  contentOf,
  truncate,
  emptyLog,
  type Entry,
  entryAt,
  firstIndexOfTerm,
  fromEntries,
  isConfigurationEntry,
  lastIndexOfTerm,
  lastTerm,
  latestConfiguration,
  latestConfigurationIndex,
  type Log,
  discardThrough,
  sameEntry,
  sameLog,
  commonPrefixLength,
  slice,
  startAfter,
  termAt,
  toEntries,
} from '../../src/raft/Log.ts'
import { deepFreeze } from './deepFreeze.ts'
import { entries } from './Fixtures.ts'

const aTerm = fc.integer({ min: 1, max: 5 })
const someServers = fc.subarray(['s1', 's2', 's3'], { minLength: 1 })

const anEntry: fc.Arbitrary<Entry> = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.record({
      term: aTerm,
      value: fc.option(fc.constantFrom('x', 'y'), { nil: null }),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ term: aTerm, configuration: someServers.map(stable) }),
  },
  { weight: 1, arbitrary: fc.record({ term: aTerm, registration: fc.constant(true as const) }) },
  {
    weight: 1,
    arbitrary: fc.record({
      term: aTerm,
      value: fc.constantFrom('x', 'y'),
      clientId: fc.integer({ min: 1, max: 2 }),
      sequenceNum: fc.integer({ min: 1, max: 2 }),
    }),
  },
)

/** Random entries whose terms never decrease, as in any Raft log. */
const someEntries = fc
  .array(anEntry, { maxLength: 40 })
  .map((list) => list.toSorted((a, b) => a.term - b.term))

const anIndex = fc.integer({ min: 0, max: 45 })

testProp('toEntries is the inverse of fromEntries', [someEntries], (t, list) => {
  const log = fromEntries(list)
  t.deepEqual(toEntries(log), list)
  t.is(log.length, list.length)
  t.is(lastTerm(log), list.at(-1)?.term ?? 0)
})

testProp('entryAt and termAt find every entry by its 1-based index', [someEntries], (t, list) => {
  const log = deepFreeze(fromEntries(list))
  t.deepEqual(
    list.map((_, k) => entryAt(log, k + 1)),
    [...list],
  )
  t.deepEqual(
    list.map((_, k) => termAt(log, k + 1)),
    list.map(({ term }) => term),
  )
})

testProp('truncate keeps a prefix of the log', [someEntries, anIndex], (t, list, keep) => {
  t.deepEqual(toEntries(truncate(deepFreeze(fromEntries(list)), keep)), list.slice(0, keep))
})

testProp(
  'slice returns the entries in an inclusive range of indexes',
  [someEntries, fc.integer({ min: 1, max: 45 }), anIndex],
  (t, list, from, to) => {
    t.deepEqual(slice(deepFreeze(fromEntries(list)), from, to), list.slice(from - 1, to))
  },
)

testProp(
  'logs with equal entries have the same structure, however they were built',
  [someEntries, someEntries, anIndex],
  (t, list, others, keep) => {
    const detour = appendAll(truncate(appendAll(fromEntries(list), others), list.length), [])
    t.deepEqual(shape(detour), shape(fromEntries(list)))
    const again = appendAll(truncate(detour, keep), list.slice(keep))
    t.deepEqual(shape(again), shape(fromEntries(list)))
    t.true(sameLog(again, fromEntries(list)))
  },
)

testProp(
  'sameLog is true exactly when two logs have equal entries',
  [someEntries, someEntries],
  (t, list, other) => {
    const same = deepEqual(list, other)
    t.is(sameLog(fromEntries(list), fromEntries(other)), same)
  },
)

testProp(
  'commonPrefixLength returns the length of the prefix that a later leader did not overwrite',
  [someEntries, anIndex, fc.integer({ min: 0, max: 9 })],
  (t, list, keep, count) => {
    const log = deepFreeze(fromEntries(list))
    const later = Array.from({ length: count }, () => ({ term: 6, value: 'x' }))
    const other = deepFreeze(appendAll(truncate(log, keep), later))
    const shared = Math.min(keep, list.length)
    t.is(commonPrefixLength(log, other), shared)
    t.is(commonPrefixLength(other, log), shared)
  },
)

const initial = stable(['s9'])

testProp(
  'bug 34: the latest configuration is correct after truncating and appending entries',
  [someEntries, someEntries, anIndex],
  (t, list, others, keep) => {
    const log = appendAll(truncate(deepFreeze(fromEntries(list)), keep), others)
    const held = toEntries(log)
    const index = held.findLastIndex(isConfigurationEntry)
    const entry = held[index]
    t.is(latestConfigurationIndex(log), index + 1)
    t.deepEqual(
      latestConfiguration(log, initial),
      entry !== undefined && isConfigurationEntry(entry) ? entry.configuration : initial,
    )
  },
)

test('sameEntry distinguishes entries of the same term by kind and content', (t) => {
  const command = { term: 1, value: 'x' }
  const noOp = { term: 1, value: null }
  const one = { term: 1, configuration: stable(['s1']) }
  const two = { term: 1, configuration: stable(['s1', 's2']) }
  const registration = { term: 1, registration: true } as const
  const request = { term: 1, value: 'x', clientId: 1, sequenceNum: 1 }
  const next = { ...request, sequenceNum: 2 }
  const otherClient = { ...request, clientId: 2 }
  const all = [command, noOp, one, two, registration, request, next, otherClient]
  all.forEach((a, k) => {
    all.forEach((b, l) => {
      t.is(sameEntry(a, structuredClone(b)), k === l)
    })
  })
})

test('sameLog detects a different term, command or length', (t) => {
  const log = fromEntries([{ term: 1, value: 'x' }])
  t.false(sameLog(log, fromEntries([{ term: 2, value: 'x' }])))
  t.false(sameLog(log, fromEntries([{ term: 1, value: null }])))
  t.false(sameLog(log, emptyLog))
  t.true(sameLog(log, fromEntries([{ term: 1, value: 'x' }])))
})

testProp(
  'firstIndexOfTerm and lastIndexOfTerm find the first and last entries of a term',
  [someEntries, fc.integer({ min: 0, max: 6 })],
  (t, list, term) => {
    const log = fromEntries(list)
    const last = list.findLastIndex((entry) => entry.term === term) + 1
    t.is(lastIndexOfTerm(log, term), last)
    if (last > 0)
      t.is(firstIndexOfTerm(log, term), list.findIndex((entry) => entry.term === term) + 1)
  },
)

test('append does not modify the original log', (t) => {
  const log = deepFreeze(fromEntries(entries(1, 1, 2)))
  t.deepEqual(toEntries(append(log, { term: 3, value: 'new' })), [
    ...entries(1, 1, 2),
    { term: 3, value: 'new' },
  ])
  t.deepEqual(toEntries(log), entries(1, 1, 2))
})

test('the term at index 0 is 0', (t) => {
  t.is(termAt(emptyLog, 0), 0)
  t.is(lastTerm(emptyLog), 0)
})

test('entryAt throws for index 0 and for an index past the end of the log', (t) => {
  const log = fromEntries(entries(1, 1))
  t.throws(() => entryAt(log, 0), { message: /has no entry at index 0 \(last index: 2\)/ })
  t.throws(() => entryAt(log, 3), { message: /has no entry at index 3 \(last index: 2\)/ })
})

test('any entry of a long log is reachable in at most 3 log2(n) steps', (t) => {
  const length = 100_000
  const log = fromEntries(Array.from({ length }, (_, k) => ({ term: 1, value: String(k) })))
  const steps = (from: Log, target: number): number => {
    let count = 0
    for (let node = from; node.entry !== null && node.length > target; count += 1)
      node = node.jump.length >= target ? node.jump : node.previous
    return count
  }
  const farthest = Math.max(...Array.from({ length: 1_000 }, (_, k) => steps(log, k * 100)))
  t.true(farthest <= 3 * Math.log2(length), `the slowest lookup took ${farthest} steps`)
  t.deepEqual(entryAt(log, 777), { term: 1, value: '776' })
  t.is(toEntries(log).length, length)
})

/** Returns each node's entry and the index that its jump pointer leads to, newest node first. */
function shape(log: Log): readonly (readonly [Entry, number])[] {
  const nodes: (readonly [Entry, number])[] = []
  for (let node = log; node.entry !== null; node = node.previous)
    nodes.push([node.entry, node.jump.length])
  return nodes
}

/** A random compacted log, its entries before compaction, and the number of discarded entries. */
const aCompactedLog = fc
  .tuple(fc.integer({ min: 0, max: 20 }), someEntries)
  .map(([discarded, list]) => {
    const count = Math.min(discarded, list.length)
    return {
      all: list,
      count,
      log: discardThrough(fromEntries(list), count, list[count - 1]?.term ?? 0),
    }
  })

testProp(
  'compaction preserves the remaining entries and their indexes',
  [aCompactedLog],
  (t, { all, count, log }) => {
    t.deepEqual(toEntries(log), all.slice(count))
    t.is(log.length, all.length)
    t.is(lastTerm(log), all.at(-1)?.term ?? 0)
    for (let index = count + 1; index <= all.length; index++)
      t.deepEqual(slice(log, index, index), all.slice(index - 1, index))
    t.is(termAt(log, count), all[count - 1]?.term ?? 0)
    t.deepEqual(contentOf(log), {
      index: count,
      term: termAt(log, count),
      entries: all.slice(count),
    })
  },
)

testProp(
  'a compacted log retains only the last index and term of the discarded prefix',
  [aCompactedLog, aTerm],
  (t, { all, count, log }, term) => {
    const known = all.map((entry, k) => (k + 1 >= count ? entry.term : null))
    t.is(lastIndexOfTerm(log, term), known.lastIndexOf(term) + 1)
    if (known.includes(term)) t.is(firstIndexOfTerm(log, term), known.indexOf(term) + 1)
    t.throws(() => entryAt(log, count), { message: /has no entry at/ })
    if (count > 1) t.throws(() => termAt(log, count - 1), { message: /has no term for index/ })
    t.is(termAt(log, 0), 0)
  },
)

testProp(
  'discardThrough discards the entire log if it lacks the last entry of the snapshot',
  [someEntries, aTerm],
  (t, list, term) => {
    const beyond = list.length + 1
    t.deepEqual(contentOf(discardThrough(fromEntries(list), beyond, term)), {
      index: beyond,
      term,
      entries: [],
    })
    const last = list.at(-1)
    if (last !== undefined && last.term !== term)
      t.deepEqual(contentOf(discardThrough(fromEntries(list), list.length, term)), {
        index: list.length,
        term,
        entries: [],
      })
  },
)

test('sameLog distinguishes logs by the index and term of their compacted prefix', (t) => {
  t.false(sameLog(startAfter(2, 1), startAfter(2, 2)))
  t.true(sameLog(startAfter(2, 1), startAfter(2, 1)))
  t.false(sameLog(startAfter(2, 1), fromEntries(entries(1, 1))))
})
