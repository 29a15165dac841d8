/** Tests that the lines of an apply thread, which name no action, do not make the possible states grow. */
import test from 'ava'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import { FORMAT, VERSION } from '../../../src/trace/RaftTrace.ts'
import {
  append,
  ELECTED,
  entry,
  propose,
  replicate,
  sendSnapshot,
  snapshot,
  type TraceLines,
} from '../principles/TraceLines.ts'
import { checkedRunOf, failuresOf } from '../TestTraces.ts'

const HEADER = {
  format: FORMAT,
  version: VERSION,
  servers: ['s1', 's2', 's3'],
  options: ['ReadIndex', 'LeaseRead', 'CheckQuorum', 'Compaction', 'LeadershipTransfer'],
}

const leading = (index: number): ObservedState => ({
  currentTerm: 1,
  role: 'Leader',
  lastLogIndex: index,
  commitIndex: index,
})

/** Returns a run in which s1 commits each command, and then logs a line without an action. */
const runOf = (commands: number, shown: (index: number) => ObservedState): TraceLines => [
  ...ELECTED,
  ...Array.from({ length: commands }, (_, k) => [
    propose('s1'),
    ...replicate(append('s2', [k, Math.min(k, 1)], [entry(1)], k), leading(k + 1)),
    { server: 's1', state: shown(k + 1), sent: [] },
  ]).flat(),
]

const applied = (index: number): ObservedState => ({ ...leading(index), lastApplied: index })

const STYLES = {
  'the whole state': applied,
  'only lastApplied': (lastApplied: number) => ({ lastApplied }),
  'no lastApplied': leading,
}

for (const [style, shown] of Object.entries(STYLES))
  test(`an apply thread that logs ${style} conforms`, async (t) => {
    const { conformance } = await checkedRunOf([HEADER, ...runOf(40, shown)], { states: 100 })
    t.is(conformance?.conformance, 'conforms')
  })

test('an apply thread may take a snapshot that it does not log, but only of applied entries', async (t) => {
  const failures = async (index: number) =>
    failuresOf(
      await checkedRunOf([HEADER, ...runOf(3, applied), sendSnapshot(snapshot('s3', index))]),
    )
  t.deepEqual(await failures(2), [])
  t.is((await failures(4)).length, 1)
})

test('an apply thread must not apply an uncommitted entry', async (t) => {
  const early = { server: 's1', state: { ...leading(3), lastApplied: 4 }, sent: [] }
  const run = await checkedRunOf([HEADER, ...runOf(3, applied), early])
  t.deepEqual(failuresOf(run), ['Server.lastApplied-higher at 20'])
})
