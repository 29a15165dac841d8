import test from 'ava'
import * as fc from 'fast-check'
import { type CheckedLine, type Checker, createChecker } from '../../src/check/Checker.ts'
import { compileRaftSpec } from '../../src/check/RaftModel.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { showView } from '../../src/check/reasons/Divergence.ts'
import { defaultLimits } from '../../src/check/state/CheckerState.ts'
import { createUndoLog, type UndoMark } from '../../src/check/UndoLog.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import { isFullRun, nightlyOr, sweepSize } from '../Sweep.ts'
import { membershipRun } from './PartialRuns.ts'
import {
  checkLines,
  corrupted,
  deviationsOf,
  type InMemoryTrace,
  validTrace,
} from './TestTraces.ts'

test('rolling back undoes recorded changes in reverse order, and only once', (t) => {
  const undo = createUndoLog()
  const undone: string[] = []
  undo.record(() => undone.push('before the mark'))
  const mark = undo.mark()
  for (const name of ['first', 'second']) undo.record(() => undone.push(name))
  undo.rollBack(mark)
  undo.rollBack(mark)
  t.deepEqual(undone, ['second', 'first'])
})

test('changes are forgotten once no mark needs them', (t) => {
  const undo = createUndoLog()
  const undone: string[] = []
  const released = undo.mark()
  undo.record(() => undone.push('forgotten'))
  undo.release(released)
  undo.record(() => undone.push('never recorded'))
  const mark = undo.mark()
  t.is(mark.position, released.position + 1)
  undo.rollBack(mark)
  t.deepEqual(undone, [])
})

const operations = ['set', 'delete', 'add', 'assign', 'mark', 'rollBack', 'release'] as const

test('rolling back restores the values at the mark, whichever other marks were released', async (t) => {
  const steps = fc.array(fc.tuple(fc.constantFrom(...operations), fc.nat(3)), { size: 'large' })
  await fc.assert(
    fc.property(steps, (drawn) => {
      const undo = createUndoLog()
      const data = { map: new Map<number, number>(), set: new Set<number>(), value: 0 }
      const contents = () => ({
        map: [...data.map].sort(),
        set: [...data.set].sort(),
        value: data.value,
      })
      const held: { readonly mark: UndoMark; readonly saved: ReturnType<typeof contents> }[] = []
      const release = (from: number, count: number) => {
        for (const { mark } of held.splice(from, count)) undo.release(mark)
      }
      const apply = {
        set: (n: number, k: number) => undo.set(data.map, n, k),
        delete: (n: number) => undo.set(data.map, n, undefined),
        add: (n: number) => undo.add(data.set, n),
        assign: (n: number) => undo.assign(data, 'value', n),
        mark: () => held.push({ mark: undo.mark(), saved: contents() }),
        release: (n: number) => release(n, 1),
        rollBack: (n: number) => {
          const target = held[n]
          if (target === undefined) return
          undo.rollBack(target.mark)
          release(n + 1, Infinity)
          t.deepEqual(contents(), target.saved)
        },
      }
      drawn.forEach(([operation, n], k) => apply[operation](n, k))
    }),
    { seed: 1 },
  )
})

/** Removes the sends and commands from a line, so that the checker must infer and store them. */
const sparse = ({ sent: _, args: __, ...line }: TraceLine): TraceLine =>
  line.action === 'ClientRequest' ? { server: line.server, action: line.action } : line

/** Checks lines and returns everything that the checker reveals, without its interned values. */
const observe = (checker: Checker, { header, lines }: InMemoryTrace) => {
  const summarize = (checked: CheckedLine) =>
    JSON.stringify([
      checked.event,
      deviationsOf(checked),
      checked.actions,
      checked.stop,
      checked.nodes.map(({ view }) => showView(view)),
    ])
  const results = checkLines(checker, lines).map(summarize)
  const { count, order } = checker.messages()
  return {
    results,
    count,
    order,
    views: header.servers.map((id) => checker.views(id).map(showView)),
  }
}

const orderedTrace = (seed: number): InMemoryTrace => {
  const { header, steps } = membershipRun(seed, 'ordered')
  return { header, lines: steps.map(({ line }) => line) }
}

for (const [name, traceOf, log] of [
  ['fully logged runs', validTrace, (line: TraceLine) => line],
  ['runs without logged sends', validTrace, sparse],
  ['runs on an ordered network', orderedTrace, (line: TraceLine) => line],
] as const)
  test(`a restored checker equals one that never saw the undone lines, on ${name}`, async (t) => {
    const specification = await raftSpecification()
    let undoneDeviations = 0
    for (let seed = 0; seed < sweepSize(nightlyOr(12, 4), 1); seed++) {
      const trace = traceOf(seed)
      const { header } = trace
      const at = 3 * seed
      const [before, after] = [trace.lines.slice(0, at), trace.lines.slice(at)]
      const afterPrefix = () => {
        // A low threshold makes garbage collection run while the checkpoint is held.
        const limits = { ...defaultLimits, values: 1 }
        const checker = createChecker(compileRaftSpec(specification, header), header, limits)
        checkLines(checker, before.map(log))
        return checker
      }
      const wrong = (k: number) => corrupted({ header, lines: after }, 7 * seed + k).lines
      const checker = afterPrefix()
      const { restore } = checker.save()
      for (const detour of [wrong(0), after, after.toReversed().slice(0, 20)]) {
        undoneDeviations += checkLines(checker, detour.map(log)).flatMap(deviationsOf).length
        restore()
      }
      // The lines that follow are corrupted too, so that stale sends and records would excuse them.
      const rest = {
        header,
        lines: wrong(40)
          .filter((_, k) => k % 9 !== 4)
          .map(log),
      }
      t.deepEqual(observe(checker, rest), observe(afterPrefix(), rest), `seed ${seed}`)
    }
    if (isFullRun) t.true(undoneDeviations > 0)
  })
