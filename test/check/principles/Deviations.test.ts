import test from 'ava'
import { SAFE_DEVIATIONS } from '../../../src/check/principles/Deviations.ts'
import { createChecker } from '../../../src/check/Checker.ts'
import { createSpecCache } from '../../../src/check/RaftModel.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { FORMAT, type TraceHeader, VERSION } from '../../../src/trace/RaftTrace.ts'
import { act, type DeviationCase, type TraceLines } from './traceLines.ts'
import { COMMIT_CASES } from './commitCases.ts'
import { ELECTION_CASES } from './electionCases.ts'
import { JOINT_CASES } from './jointCases.ts'
import { REPLICATION_CASES } from './replicationCases.ts'
import { REQUEST_CASES } from './requestCases.ts'

const CASES: Readonly<Record<string, readonly DeviationCase[]>> = {
  ...ELECTION_CASES,
  ...REQUEST_CASES,
  ...JOINT_CASES,
  ...REPLICATION_CASES,
  ...COMMIT_CASES,
}

const specFor = createSpecCache(await raftSpecification())

/** Returns the benign deviations of a trace, and the positions of its other findings. */
const findingsOf = (fields: Partial<TraceHeader>, lines: TraceLines) => {
  const header: TraceHeader = {
    format: FORMAT,
    version: VERSION,
    servers: ['s1', 's2', 's3'],
    options: [],
    ...fields,
  }
  const checker = createChecker(specFor(header), header)
  const checked = lines.map((line, number) => checker.advance({ line, number }))
  return {
    benign: [...new Set(checked.flatMap(({ benign }) => benign))],
    unexplained: checked.filter(({ divergence }) => divergence).map(({ number }) => number),
    stops: checked.flatMap(({ stop }) => stop ?? []),
  }
}

test('every entry of the catalog has a test case', (t) => {
  const tested = Object.entries(CASES).flatMap(([name, cases]) => (cases.length > 0 ? name : []))
  t.deepEqual(tested.toSorted(), Object.keys(SAFE_DEVIATIONS).toSorted())
})

test('a restart can both lose unwritten entries and recover a commitIndex', (t) => {
  const before = CASES['unwritten-entries-lost']?.[0]?.before ?? []
  const restart = (commitIndex: number) =>
    findingsOf({}, [...before, act('s1', 'Restart', { lastLogIndex: 1, commitIndex })])
  t.deepEqual(restart(1), {
    benign: ['unwritten-entries-lost', 'commit-index-recovered'],
    unexplained: [],
    stops: [],
  })
  t.deepEqual(restart(2).unexplained, [before.length])
})

for (const [name, cases] of Object.entries(CASES))
  for (const { variant, header = {}, before, benign, nearMiss = benign, nearMissHeader } of cases) {
    const title = variant === undefined ? name : `${name}, ${variant}`

    test(`${title}: a trace that meets the condition is benign under this name alone`, (t) => {
      t.deepEqual(findingsOf(header, [...before, ...benign]), {
        benign: [name],
        unexplained: [],
        stops: [],
      })
    })

    test(`${title}: a near miss is unexplained`, (t) => {
      const lines = [...before, ...nearMiss]
      const { unexplained, stops } = findingsOf({ ...header, ...nearMissHeader }, lines)
      t.deepEqual({ unexplained, stops }, { unexplained: [lines.length - 1], stops: [] })
    })
  }
