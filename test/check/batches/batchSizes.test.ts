/** Tests that `check` decides batches of every shape within its default limits. */
import test, { type ExecutionContext } from 'ava'
import { isLeft } from 'fp-ts/lib/Either.js'
import { failsRun } from '../../../src/check/ConformanceResult.ts'
import { checkRuns } from '../../../src/check/runs/checkRuns.ts'
import { textSource } from '../../../src/check/runs/TraceSources.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { checkText } from '../../cli/check/RunCheck.ts'
import { slowTest, sweep } from '../../Sweep.ts'
import { SERVERS } from './BatchCluster.ts'
import { BATCH_SHAPES, type BatchRun, batchText, batchTrace, GROUP_COMMIT } from './BatchShapes.ts'

const MOST_OPTIONS = [
  'ConflictHint',
  'LeaderNoOp',
  'PreVote',
  'CheckQuorum',
  'LeadershipTransfer',
  'JointConsensus',
  'ProgressReset',
  'Compaction',
  'ClientSessions',
  'ReadIndex',
  'LeaseRead',
  'Pipelining',
]

const ASYNCHRONOUS = ['AsynchronousStorage']

interface Setup extends Pick<BatchRun, 'options' | 'omitted'> {
  readonly hasFilePerServer?: true
}

const SETUPS: readonly Setup[] = [
  { options: [...ASYNCHRONOUS, 'ReadIndex', 'Compaction'], omitted: ['action'] },
  { options: [], omitted: ['action', 'sent', 'logTail'] },
  { options: ASYNCHRONOUS, omitted: ['sent'], hasFilePerServer: true },
  { options: [...ASYNCHRONOUS, ...MOST_OPTIONS], omitted: ['logTail'] },
  { options: ['ConfigurationAppliedLate', ...MOST_OPTIONS], omitted: [], hasFilePerServer: true },
]

/** Asserts that a correct run passes, and that a faulty one fails at its last line and no other. */
const assertDecided = async (t: ExecutionContext, run: BatchRun & Setup): Promise<void> => {
  const { header, lines } = batchTrace(run)
  const linesOf = (server: string | undefined): readonly TraceLine[] =>
    run.hasFilePerServer ? lines.filter((line) => line.server === server) : lines
  const sources = run.hasFilePerServer
    ? SERVERS.map((id) =>
        textSource(
          `${id}.ndjson`,
          batchText({
            header: { ...header, order: 'per-server', complete: ['steps'] },
            lines: linesOf(id),
          }),
        ),
      )
    : [textSource('run.ndjson', batchText({ header, lines }))]
  const runs = await checkRuns(sources)
  const checked = isLeft(runs) ? runs : await runs.right[0]?.check()
  if (checked === undefined || isLeft(checked)) throw new Error(JSON.stringify(checked))
  const { verdict, safety, conformance } = checked.right
  const failures = [
    ...safety.violations.map(({ witness }) => witness.at(-1)),
    ...(conformance?.deviations ?? []).filter((each) => failsRun(each)).map(({ first }) => first),
  ]
  const last = lines.at(-1)?.server
  t.deepEqual(
    [verdict, ...new Set(failures.map((at) => at?.line))],
    run.isFaulty ? ['failed', linesOf(last).length + 1] : ['passed'],
    JSON.stringify({ ...run, shape: undefined }),
  )
}

for (const [name, shape] of Object.entries(BATCH_SHAPES)) {
  const isPossible = ({ options }: Setup): boolean =>
    !options.includes('ConfigurationAppliedLate') || !shape.needs?.includes('AsynchronousStorage')

  test(`${name}, and its faulty twin fails`, async (t) => {
    for (const setup of sweep(SETUPS.filter(isPossible), 1))
      for (const isFaulty of [false, true])
        await assertDecided(t, { ...setup, shape, size: 40, isFaulty })
  })

  slowTest(`${name} of 1,000 entries`, (t) =>
    assertDecided(t, { options: ASYNCHRONOUS, omitted: [], shape, size: 1000, isFaulty: false }),
  )
}

const groupCommit = (size: number, isFaulty: boolean, omitted: BatchRun['omitted']) => {
  const options = [...ASYNCHRONOUS, 'ReadIndex', 'Compaction', 'JointConsensus']
  return batchText(batchTrace({ shape: GROUP_COMMIT, size, options, omitted, isFaulty }))
}

test('a group commit without actions is decided at every size', async (t) => {
  for (const size of sweep([8, 1000, 32, 33, 256], 2)) {
    t.like(await checkText(groupCommit(size, false, ['action'])), { code: 0 })
    const { code, stdout } = await checkText(groupCommit(size, true, ['action']))
    t.is(code, 1)
    t.regex(stdout, /:9: /)
  }
})

test('a large batch takes no more action instances than a small one', async (t) => {
  t.like(await checkText(groupCommit(3000, false, []), '--per-line', '100'), { code: 0 })
})

test('a batch that only the follower shows may have as many entries as --per-line', async (t) => {
  const run = { shape: GROUP_COMMIT, options: [], omitted: ['sent', 'logTail'] } as const
  const codeOf = async (size: number, isFaulty: boolean) =>
    (await checkText(batchText(batchTrace({ ...run, size, isFaulty })), '--per-line', '200')).code
  t.is(await codeOf(200, false), 0)
  t.is(await codeOf(200, true), 1)
  t.is(await codeOf(201, false), 3)
})

test('a huge batch that the leader does not show is inconclusive, unless it can be no batch', async (t) => {
  const { header, lines } = batchTrace({
    shape: GROUP_COMMIT,
    size: 1,
    options: [],
    omitted: [],
    isFaulty: false,
  })
  const check = (line: TraceLine) =>
    checkText(batchText({ header, lines: [...lines.slice(0, 3), line] }))
  const state = { lastLogIndex: 10_001 }
  const request = { server: 's1', action: 'ClientRequest', state } as const
  for (const line of [request, { server: 's1', state }]) {
    const { code, stdout } = await check(line)
    t.is(code, 3)
    t.regex(stdout, /:5: this line appends more than 10000 commands that it does not show/)
    t.regex(stdout, /Next: correct the index, log the entries in "logTail", or raise --per-line/)
  }
  const single = await check({ ...request, args: { v: 'x' } })
  t.is(single.code, 1)
  t.regex(single.stdout, /ClientRequest\.log-longer/)
  const faulty: readonly TraceLine[] = [
    { ...request, server: 's2' },
    { ...request, action: 'AdvanceCommitIndex' },
    { ...request, state: { ...state, role: 'Follower' } },
    { ...request, state: { ...state, currentTerm: 2 } },
  ]
  for (const line of faulty) t.like(await check(line), { code: 1 }, JSON.stringify(line))
})
