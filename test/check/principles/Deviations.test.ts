import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import test from 'ava'
import { SAFE_DEVIATIONS } from '../../../src/check/principles/Deviations.ts'
import { createChecker } from '../../../src/check/Checker.ts'
import { createSpecCache } from '../../../src/check/RaftModel.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { FORMAT, type TraceHeader, VERSION } from '../../../src/trace/RaftTrace.ts'
import { type Behavior, type TraceLines } from './TraceLines.ts'
import { COMMIT_CASES } from './CommitCases.ts'
import { ELECTION_CASES } from './ElectionCases.ts'
import { HEARTBEAT_CASES } from './HeartbeatCases.ts'
import { ROLE_CASES } from './RoleCases.ts'
import { JOINT_CASES } from './JointCases.ts'
import { PROGRESS_CASES } from './ProgressCases.ts'
import { REPLICATION_CASES } from './ReplicationCases.ts'
import { REQUEST_CASES } from './RequestCases.ts'
import { WRITE_CASES } from './WriteCases.ts'

const BEHAVIORS: Readonly<Record<string, Behavior>> = {
  ...ELECTION_CASES,
  ...ROLE_CASES,
  ...REQUEST_CASES,
  ...HEARTBEAT_CASES,
  ...JOINT_CASES,
  ...REPLICATION_CASES,
  ...COMMIT_CASES,
  ...PROGRESS_CASES,
  ...WRITE_CASES,
}

const specFor = createSpecCache(await raftSpecification())

/** Returns the safe deviations of a trace, and the positions of the lines that fail. */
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
    benign: checked.flatMap(({ benign }) => benign),
    suspicious: checked.flatMap(({ suspicious }) => suspicious),
    failing: checked
      .filter(({ divergence, stop }) => divergence ?? stop)
      .map(({ number }) => number),
    stops: checked.flatMap(({ stop }) => stop ?? []),
  }
}

const distinct = (names: readonly string[]): readonly string[] => [...new Set(names)].toSorted()

test('every safe deviation has a test case', (t) => {
  const tested = Object.values(BEHAVIORS).flatMap(({ benign, suspicious = [] }) => [
    ...benign,
    ...suspicious,
  ])
  t.deepEqual(distinct(tested), distinct(Object.keys(SAFE_DEVIATIONS)))
})

test('only the principles and the tables of symptoms name a safe deviation', (t) => {
  const naming = readdirSync('src', { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .filter((file) => {
      const text = readFileSync(join('src', file), 'utf8')
      return Object.keys(SAFE_DEVIATIONS).some((name) => text.includes(`'${name}'`))
    })
  t.deepEqual(
    naming.filter((file) => dirname(file) !== join('check', 'principles')).toSorted(),
    [
      'omissions/CommitClaims',
      'omissions/OmittedFields',
      'runs/LoggingMistakes',
      'runs/Readings',
    ].map((name) => join('check', `${name}.ts`)),
  )
})

for (const [behavior, { benign, suspicious = [], cases }] of Object.entries(BEHAVIORS)) {
  if (benign.length > 0)
    test(`${behavior}: the usual form is benign`, (t) => {
      const names = cases.flatMap(({ variant, header = {}, before, benign: lines }) => {
        const findings = findingsOf(header, [...before, ...lines])
        t.deepEqual(findings.failing, [], variant)
        t.not(findings.benign.length, 0, variant)
        return findings.benign
      })
      t.deepEqual(distinct(names), distinct(benign))
    })

  const misses = cases.filter(({ nearMiss, nearMissHeader }) => nearMiss ?? nearMissHeader)
  if (misses.length > 0)
    test(`${behavior}: a near miss fails`, (t) => {
      const names = misses.flatMap((each) => {
        const lines = [...each.before, ...(each.nearMiss ?? each.benign)]
        const findings = findingsOf({ ...each.header, ...each.nearMissHeader }, lines)
        t.deepEqual([findings.failing, findings.stops], [[lines.length - 1], []], each.variant)
        return findings.suspicious
      })
      t.deepEqual(distinct(names), distinct(suspicious))
    })
}
