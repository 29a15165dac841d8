import test from 'ava'
import * as fc from 'fast-check'
import { createRows, type Rows } from '../../../src/check/sent/Rows.ts'
import { createUndoLog } from '../../../src/check/UndoLog.ts'

/** Each row is its key followed by one value. */
const keyOf = (row: Int32Array): number => row[0] as number

const find = (rows: Rows, from: number, to: number) => {
  const found: number[][] = []
  let comparisons = 0
  const overlaps = (low: Int32Array, high: Int32Array): boolean => {
    comparisons++
    return (low[1] as number) <= to && from <= (high[1] as number)
  }
  rows.each([0, 1], overlaps, (row) => found.push([...row]) > 0)
  return { found, comparisons }
}

test('a scan for a field that grows compares only a few of the rows', (t) => {
  const rows = createRows(createUndoLog(), 2, keyOf)
  for (let value = 0; value < 20_000; value++) rows.add(Int32Array.of(0, value))
  for (const value of [0, 9_999, 19_999]) {
    const { found, comparisons } = find(rows, value, value)
    t.deepEqual(found, [[0, value]])
    t.true(comparisons < 100, `${comparisons} comparisons`)
  }
})

test('a scan finds the same rows as a plain filter, even after a rollback', async (t) => {
  const steps = fc.array(fc.tuple(fc.nat(1), fc.nat(20)), { maxLength: 700, size: 'max' })
  await fc.assert(
    fc.property(steps, steps, fc.nat(700), (undone, kept, from) => {
      const undo = createUndoLog()
      const rows = createRows(undo, 2, keyOf)
      const addAll = (list: typeof kept): number[][] =>
        list
          .map(([key, noise], k) => [key, k + noise])
          .filter((row) => {
            const isNew = !rows.has(Int32Array.from(row))
            rows.add(Int32Array.from(row))
            return isNew
          })
      const mark = undo.mark()
      addAll(undone.map(([key, noise]) => [key, noise + 1000]))
      find(rows, from, from + 30)
      undo.rollBack(mark)
      const expected = addAll(kept).filter(([, value = 0]) => value >= from && value <= from + 30)
      t.deepEqual(find(rows, from, from + 30).found, expected.reverse())
    }),
    { numRuns: 20 },
  )
})
