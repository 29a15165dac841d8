/** Tests that the work for a line does not grow with a follower's backlog, and that long lists are decided. */
import test from 'ava'
import { createChecker } from '../../../src/check/Checker.ts'
import { createSpecCache } from '../../../src/check/RaftModel.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import type { ObservedMessage } from '../../../src/trace/Observed.ts'
import type { TraceHeader } from '../../../src/trace/RaftTrace.ts'
import { checkText } from '../../cli/check/RunCheck.ts'
import { slowTest } from '../../Sweep.ts'
import {
  accept,
  addCommands,
  commitAll,
  createScriptedCluster,
  elect,
  logStep,
  requestOf,
  responseTo,
  type ScriptedCluster,
  SERVERS,
} from './BatchCluster.ts'
import { batchText } from './BatchShapes.ts'

const PIPELINING = ['Pipelining', 'ConflictHint'] as const

interface Logging extends Pick<TraceHeader, 'options' | 'network'> {
  /** The fields that the trace omits from every AppendEntries request. */
  readonly omitted?: readonly string[]
}

const traceOf = ({ lines }: ScriptedCluster, { omitted = [], ...header }: Logging) => {
  const logged = (m: ObservedMessage): ObservedMessage =>
    Object.fromEntries(Object.entries(m).filter(([name]) => !omitted.includes(name)))
  return {
    header: { format: 'raft-trace', version: 1, servers: SERVERS, options: [], ...header } as const,
    lines: lines.map(({ message, sent = [], ...line }) => ({
      ...line,
      ...(message && { message: logged(message) }),
      sent: sent.map(logged),
    })),
  }
}

const withLeader = (options: readonly string[] = []): ScriptedCluster => {
  const cluster = createScriptedCluster(options)
  elect(cluster, 's1', 's2')
  return cluster
}

/** Commits `count` commands with s2, while s3 receives none of its requests. */
const withFollowerDown = (count: number): ScriptedCluster => {
  const cluster = withLeader()
  for (let k = 0; k < count; k++) {
    addCommands(cluster, 's1', 1)
    const request = requestOf(cluster, ['s1', 's2'], k)
    const lost = requestOf(cluster, ['s1', 's3'], 0)
    logStep(cluster, 's1', 'ClientRequest', { sent: [request, lost] })
    commitAll(cluster, accept(cluster, request))
  }
  return cluster
}

const sendToS3 = (cluster: ScriptedCluster, before: number, last: number): ObservedMessage => {
  const request = requestOf(cluster, ['s1', 's3'], before, last)
  logStep(cluster, 's1', 'AppendEntries', { sent: [request] })
  return request
}

const POSITION = ['prevLogIndex', 'prevLogTerm']

const WITHOUT_ENTRIES: readonly Logging[] = [
  { omitted: ['entries'] },
  { omitted: ['entries'], options: PIPELINING },
  { omitted: ['entries', 'leaderCommit', ...POSITION], network: 'ordered' },
]

for (const logging of WITHOUT_ENTRIES)
  test(`a follower may miss more entries than --per-line, and catch up: ${JSON.stringify(logging)}`, async (t) => {
    const cluster = withFollowerDown(300)
    for (const before of [0, 150])
      commitAll(cluster, accept(cluster, sendToS3(cluster, before, before + 150)))
    const text = batchText(traceOf(cluster, logging))
    t.like(await checkText(text, '--per-line', '100'), { code: 0 })
  })

test('a request without entries cannot give a follower more than its leader has', async (t) => {
  const cluster = withFollowerDown(40)
  const request = sendToS3(cluster, 0, 40)
  accept(cluster, { ...request, entries: [...(request.entries ?? []), { term: 1, value: 'x' }] })
  const { stdout } = await checkText(batchText(traceOf(cluster, { omitted: ['entries'] })))
  t.regex(stdout, new RegExp(`:${cluster.lines.length + 1}: `))
  t.notRegex(stdout, /conformance: conforms/)
})

test('on an ordered network, a request with an unknown part of a backlog can be overtaken', async (t) => {
  const cluster = withFollowerDown(40)
  const early = sendToS3(cluster, 0, 20)
  commitAll(cluster, accept(cluster, early))
  commitAll(cluster, accept(cluster, sendToS3(cluster, 20, 40)))
  accept(cluster, sendToS3(cluster, 40, 40))
  const sent = [responseTo(early, 20)]
  logStep(cluster, 's3', 'HandleAppendEntriesRequest', { message: early, sent })
  const codeWith = async (logging: Logging) =>
    (await checkText(batchText(traceOf(cluster, { ...logging, omitted: ['entries'] })))).code
  t.is(await codeWith({}), 0)
  t.is(await codeWith({ network: 'ordered' }), 1)
})

slowTest('a line may list more writes than --per-line, but no more than are pending', async (t) => {
  const options = ['AsynchronousStorage'] as const
  const codeOf = async (listed: number, ...flags: string[]) => {
    const cluster = withLeader(options)
    addCommands(cluster, 's1', 500)
    logStep(cluster, 's1', 'ClientRequest')
    cluster.servers.s1.durableIndex = 500
    logStep(
      cluster,
      's1',
      Array.from({ length: listed }, () => 'CompleteWrite' as const),
    )
    return (await checkText(batchText(traceOf(cluster, { options })), ...flags)).code
  }
  t.is(await codeOf(500, '--per-line', '100'), 0)
  t.is(await codeOf(501), 1)
})

/** Returns how often the checker reads the logged sends of a line with `count` of them, some of which are wrong. */
const readsOfSends = async (
  count: number,
  isWrong: (k: number, count: number) => boolean,
  isListed: boolean,
) => {
  const cluster = withLeader(PIPELINING)
  addCommands(cluster, 's1', count)
  logStep(cluster, 's1', 'ClientRequest')
  const { header, lines } = traceOf(cluster, { options: PIPELINING })
  let reads = 0
  const sent = Array.from({ length: count }, (_, k) => {
    const request = requestOf(cluster, ['s1', 's2'], k, k + 1)
    const logged = isWrong(k, count) ? { ...request, term: 2, leaderCommit: 1 } : request
    return new Proxy(logged, { get: (m, name) => (reads++, Reflect.get(m, name) as unknown) })
  })
  const checker = createChecker(createSpecCache(await raftSpecification())(header), header)
  lines.forEach((line, k) => checker.advance({ line, number: k + 2 }))
  const names = isListed
    ? ({ actions: ['AppendEntries'] } as const)
    : ({ action: 'AppendEntries' } as const)
  const { divergence } = checker.advance({
    line: { server: 's1', ...names, sent },
    number: lines.length + 2,
  })
  return { reads, isDeviating: divergence !== undefined }
}

for (const isListed of [false, true])
  for (const [which, isWrong] of [
    ['one', (k: number, count: number) => k === count / 2],
    ['every', () => true],
  ] as const)
    test(`explaining ${which} wrong send takes linear work${isListed ? ', with a list of actions' : ''}`, async (t) => {
      const few = await readsOfSends(100, isWrong, isListed)
      const many = await readsOfSends(400, isWrong, isListed)
      t.true(few.isDeviating && many.isDeviating)
      t.true(many.reads < 5 * few.reads, `${few.reads} and ${many.reads} reads`)
    })
