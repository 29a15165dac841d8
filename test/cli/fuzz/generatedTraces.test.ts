/** Tests the verdict and the report of `fuzz` on sets of generated traces. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { SPECIFICATION } from '../../../src/trace/RaftTrace.ts'
import { basic, fuzzOn, type Responder, traceOf } from './fuzzOn.ts'

const textOf = (header: object, ...actions: readonly string[]): string =>
  traceOf({ servers: ['s1'], ...header }, ...actions.map((action) => ({ server: 's1', action })))[
    'run.ndjson'
  ]

const GENERATED = { implementation: { name: SPECIFICATION } }
/** A server that has restarted is no longer the leader, so it is given neither command. */
const IMPOSSIBLE = ['Timeout', 'Restart', 'ClientRequest', 'ClientRequest', 'Timeout']

const FILES = {
  followed: textOf(GENERATED, 'Timeout', 'ClientRequest'),
  left: textOf(GENERATED, ...IMPOSSIBLE).replace('\n', '\n\n'),
  disabled: textOf(GENERATED, 'ClientRequest'),
  refused: textOf({ ...GENERATED, options: ['PreVote'] }, 'BecomePreCandidate'),
  compacted: textOf({ ...GENERATED, options: ['Compaction'] }, 'Timeout', 'TakeSnapshot'),
  pair: textOf({ ...GENERATED, servers: ['s1', 's2'] }, 'Timeout'),
  saved: textOf({}, 'Timeout'),
  savedAndLeft: textOf({}, ...IMPOSSIBLE),
}

const replay = (flags: readonly string[], core = basic()) =>
  fuzzOn((line) => (line.includes('"PreVote"') ? '{"refused":"no"}' : core(line)), flags, FILES)

for (const [files, code] of [
  [['followed', 'left', 'disabled', 'refused'], 0],
  [['followed', 'left', 'saved'], 0],
  [['left', 'disabled'], 3],
  [['refused'], 3],
  [['left', 'saved'], 3],
  [['followed', 'savedAndLeft'], 3],
] as const)
  test(`a replay of the traces ${files.join(', ')} exits with ${code}`, async (t) => {
    t.like(await replay(files), { code })
  })

test('the report counts the followed traces, and gives the line at which each other one was left', async (t) => {
  const files = ['followed', 'left', 'refused']
  const why =
    'skipped ClientRequest on s1, because s1 is a follower in term 1, and the adapter does not list "anyRole" in "can"'
  const { stdout } = await replay(files)
  t.regex(stdout, /replayed +2 traces, .*\n {2}followed +1 of 3 traces to the end\n/)
  t.true(stdout.includes(` left:5: ${why}\n`), stdout)
  t.like(JSON.parse((await replay([...files, '--json'])).stdout), {
    verdict: 'passed',
    replay: {
      traces: 2,
      followed: 1,
      gaps: [
        { file: 'left', line: 5, why },
        { file: 'refused', line: undefined, why: 'the adapter refused the cluster: no' },
      ],
    },
  })
})

test('the report counts many generated traces by their reason, but still lists a saved run', async (t) => {
  const files = ['followed', 'left', 'disabled', 'refused', 'compacted', 'savedAndLeft']
  const { stdout } = await replay(files)
  t.regex(
    stdout,
    /runs +savedAndLeft:4: .*\n +savedAndLeft:5: .*\n +1 trace: the adapter refused the cluster: no\n +1 trace: generated with Compaction, .*\n +2 traces: the replay skipped .*\n +--verbose /,
  )
  t.regex((await replay([...files, '--verbose'])).stdout, / left:5: [^]* compacted:3: /)
})

test('a replay in the elections stage claims no commit', async (t) => {
  const { stdout } = await replay(['pair', '--stage', 'elections'])
  t.regex(stdout, /1 of 1 run ended with a leader that every member follows/)
})

test('a generated trace is not followed if the server declines its last input', async (t) => {
  const core = basic()
  const declines: Responder = (line) =>
    line.includes('"v":"command"')
      ? '{"refused":"busy"}'
      : core(line).replace('"ready":true', '$&,"mayDecline":["ClientRequest"]')
  const { code, stdout } = await replay(['followed'], declines)
  t.is(code, 3)
  t.regex(stdout, /inconclusive: no generated trace was followed to the end\n[^]* followed:3: /)
})

test('a followed trace does not make up for one whose responses show too little', async (t) => {
  const core = basic()
  let isPair = false
  const respond: Responder = (line) => {
    isPair ||= line.includes('"s2"')
    return isPair && line.includes('"event"') ? '{"state":{},"sent":[]}' : core(line)
  }
  const { code, stdout } = await replay(['followed', 'pair'], respond)
  t.is(code, 3)
  t.regex(stdout, /inconclusive: pair: the responses show too little/)
})

test('a trace that ends early in a crash is not counted as followed', async (t) => {
  const core = basic()
  const panics: Responder = (line) => {
    if (line.includes('"Timeout"')) throw new Error('panic')
    return core(line)
  }
  t.like(JSON.parse((await replay(['followed', '--json', '--fail-fast'], panics)).stdout), {
    verdict: 'failed',
    replay: { traces: 1, followed: 0, gaps: [{ file: 'followed', line: 2 }] },
  })
})

test('a replay draws only its most serious finding, unless it has one trace or is verbose', async (t) => {
  const report = async (...flags: readonly string[]) => {
    const core = basic()
    const faulty: Responder = (line) => {
      if (line.includes('"ClientRequest"')) throw new Error('panic')
      return core(line).replace('"electionTimerReset":true', '"electionTimerReset":false')
    }
    const { stdout } = await replay(flags, faulty)
    return {
      findings: Number(/: (\d+) findings\n/.exec(stdout)?.[1]),
      charts: stdout.match(/^line +s1/gm)?.length,
      hasHint: stdout.includes('To see the chart of another finding'),
    }
  }
  t.deepEqual(await report('pair', 'followed'), { findings: 4, charts: 1, hasHint: true })
  t.deepEqual(await report('pair', 'followed', '--verbose'), {
    findings: 4,
    charts: 4,
    hasHint: false,
  })
  t.deepEqual(await report('pair'), { findings: 4, charts: 4, hasHint: false })
})

test('a Raft without learners is told to decline them, and then passes', async (t) => {
  const learner = readFileSync('traces/golden/membership/learner.ndjson', 'utf8')
  const replayWith = (mayDecline: readonly string[]) => {
    const core = basic({ options: ['SingleServerChanges'] })
    const respond: Responder = (line) =>
      line.includes('"AddLearner"')
        ? '{"refused":"no learners"}'
        : core(line).replace('"ready":true', `$&,"mayDecline":${JSON.stringify(mayDecline)}`)
    return fuzzOn(respond, ['followed', 'learner'], { ...FILES, learner })
  }
  t.regex((await replayWith([])).stdout, /no such operation, add AddLearner to "mayDecline"/)
  t.like(await replayWith(['AddLearner']), { code: 0 })
})

test('a Raft without membership changes is not given a cluster with nonvoters', async (t) => {
  const core = basic()
  const ignoresVoters: Responder = (line) => core(line.replace(/"initialVoters":\[.*?\],/, ''))
  const file = 'traces/golden/membership/changes-must-wait.ndjson'
  const { code, stdout } = await fuzzOn(ignoresVoters, [file], {
    [file]: readFileSync(file, 'utf8'),
  })
  t.is(code, 3)
  t.regex(stdout, /refused the cluster: it reports no option for membership changes/)
})
