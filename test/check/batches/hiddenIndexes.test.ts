/** Tests batches in which a step leaves an index between the first and the last in a variable that it does not log. */
import test from 'ava'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { checkText } from '../../cli/check/RunCheck.ts'
import { sweep } from '../../Sweep.ts'
import {
  addCommands,
  createScriptedCluster,
  elect,
  logStep,
  replicate,
  requestOf,
  SERVERS,
} from './BatchCluster.ts'
import { batchText, batchTrace, GROUP_COMMIT } from './BatchShapes.ts'

/** Checks a run in which a quorum has `size` entries that the leader has yet to commit, followed by `lines`. */
const checkAfterBatch = (option: string, size: number, lines: readonly Partial<TraceLine>[]) => {
  const cluster = createScriptedCluster([option])
  elect(cluster, 's1', 's2')
  addCommands(cluster, 's1', size)
  const request = requestOf(cluster, ['s1', 's2'], 0)
  logStep(cluster, 's1', 'ClientRequest', { sent: [request] })
  logStep(cluster, 's1', 'HandleAppendEntriesResponse', { message: replicate(cluster, request) })
  const header = { format: 'raft-trace', version: 1, servers: SERVERS, options: [option] }
  const rest = lines.map((line) => ({ server: 's1', sent: [], ...line }))
  return checkText(batchText({ header, lines: [...cluster.lines, ...rest] }), '--strict')
}

const checkReadRound = (size: number, readIndex: number) =>
  checkAfterBatch('ReadIndex', size, [
    { actions: ['BeginReadRound', 'AdvanceCommitIndex'], state: { commitIndex: size } },
    { action: 'ApplyEntry', state: { lastApplied: 1, readIndex } },
  ])

test('a read round may begin in the middle of a batch of commits', async (t) => {
  t.like(await checkReadRound(40, 20), { code: 0 })
  t.like(await checkReadRound(40, 41), { code: 1 })
})

test('a readIndex that the search has skipped is inconclusive, but an impossible one fails', async (t) => {
  t.like(await checkReadRound(1200, 20), { code: 3 })
  t.like(await checkReadRound(1200, 1), { code: 0 })
  t.like(await checkReadRound(1200, 1201), { code: 1 })
})

test('a whole log shows a snapshot in the middle of a batch', async (t) => {
  const checkLog = (size: number, commitIndex: number) =>
    checkAfterBatch('Compaction', size, [
      { state: { commitIndex, lastLogIndex: size, log: Array(size / 2).fill({ term: 1 }) } },
    ])
  for (const size of sweep([40, 1200], 1)) {
    t.like(await checkLog(size, size), { code: 0 })
    t.like(await checkLog(size, size / 2 - 1), { code: 1 })
  }
})

test('only a restart may show a snapshot in the middle of a batch', async (t) => {
  const end = { lastLogIndex: 40, lastLogTerm: 1 }
  const checked = await checkAfterBatch('Compaction', 40, [
    { state: { ...end, commitIndex: 40 } },
    { action: 'Restart', state: { ...end, snapshot: { lastIncludedIndex: 20 }, commitIndex: 20 } },
  ])
  t.like(checked, { code: 0 })
})

test('lastApplied bounds a group commit that shows neither commitIndex nor durableIndex', async (t) => {
  const checkRun = (isFaulty: boolean) => {
    const [options, omitted] = [['AsynchronousStorage'], ['commitIndex', 'durableIndex'] as const]
    return checkText(
      batchText(batchTrace({ shape: GROUP_COMMIT, size: 1000, options, omitted, isFaulty })),
    )
  }
  t.like(await checkRun(false), { code: 0 })
  const { code, stdout } = await checkRun(true)
  t.is(code, 3)
  t.regex(stdout, /:9: conformance: inconclusive \(suspected: AdvanceCommitIndex\.disabled\)/)
})
