/** Servers with a slow state machine, on a virtual clock. A command is the time that applying it takes. */
import test, { type ExecutionContext } from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import * as io from 'io-ts'
import { startNode } from '../../src/node/Node.ts'
import { runtimeTuning } from '../../src/node/RuntimeSettings.ts'
import { appendRequest } from '../raft/Fixtures.ts'
import { eventually, ignoreWarning, memoryNetwork, memoryStorage, onLeader } from './Helpers.ts'

const { electionTimeoutMs, heartbeatMs } = runtimeTuning()

/** Returns a cluster of two servers, neither of which has started. Only s1 is slow, and can time out. */
const createCluster = (t: ExecutionContext, checkCommands = true) => {
  const clock = { nowMs: 0 }
  performance.now = () => clock.nowMs
  t.teardown(() => void Reflect.deleteProperty(performance, 'now'))
  const { transport, receive, sent } = memoryNetwork()
  const sendTimesMs: number[] = []
  const start = async (id: string) => {
    const isSlow = id === 's1'
    const link = transport(id)
    const node = await startNode<null, number, null>({
      id,
      machine: {
        codecs: { state: io.null, command: io.number, response: io.null },
        initial: null,
        apply: (state, durationMs) => {
          if (isSlow) clock.nowMs += durationMs
          return { state, response: null }
        },
      },
      storage: memoryStorage({ cluster: 'c', id, initialVoters: ['s1', 's2'] }),
      transport: {
        ...link,
        send: (message) => {
          if (isSlow) sendTimesMs.push(clock.nowMs)
          link.send(message)
        },
      },
      electionTimeoutMs: isSlow ? electionTimeoutMs.least : 3_600_000,
      checkCommands,
      trace: '',
      warn: ignoreWarning,
    })
    t.teardown(node.stop)
    return node
  }
  return { clock, start, receive, sent, sendTimesMs }
}

for (const applyMs of [8, 100]) {
  for (const calls of [1, 2])
    test.serial(
      `a leader sends heartbeats while it applies commands with ${calls} × ${applyMs} ms`,
      async (t) => {
        const { clock, start, sendTimesMs } = createCluster(t, calls === 2)
        const [leader] = await Promise.all([start('s1'), start('s2')])
        clock.nowMs += electionTimeoutMs.most
        await onLeader([leader], (node) => node.read())
        // The instant commands would mislead a limit that is estimated from earlier ones.
        const commands = Array.from({ length: 400 }, (_, k) => (k < 200 ? 0 : applyMs))
        const results = await Promise.all(commands.map((command) => leader.propose(command)))
        const gapsMs = sendTimesMs.map((timeMs, k) => (sendTimesMs[k + 1] ?? clock.nowMs) - timeMs)
        t.true(Math.max(...gapsMs) <= heartbeatMs + 2 * calls * applyMs)
        t.true(results.every(E.isRight))
        t.like(await leader.status(), { role: 'Leader', term: 1, lastApplied: 401 })
      },
    )

  test.serial(
    `a follower acknowledges commands of ${applyMs} ms before it has applied them`,
    async (t) => {
      const { start, receive, sent } = createCluster(t)
      const follower = await start('s1')
      const entries = Array.from({ length: 200 }, () => ({ term: 1, value: String(applyMs) }))
      receive(appendRequest({ term: 1, entries, leaderCommit: 200 }))
      while (sent.length === 0) await follower.read()
      t.like(sent[0], { type: 'AppendEntriesResponse', success: true, matchIndex: 200 })
      t.like(await follower.status(), { commitIndex: 200, lastApplied: 2 })
      await eventually(async () => (await follower.status()).lastApplied === 200)
    },
  )
}

test.serial('a follower that stays behind accepts fewer commands than it applies', async (t) => {
  const { start, receive } = createCluster(t)
  const follower = await start('s1')
  const entries = Array.from({ length: 200 }, () => ({ term: 1, value: '100' }))
  const request = { term: 1, entries, leaderCommit: 200 }
  const offerAt = async (applied: number, prevLogIndex: number): Promise<number> => {
    const next = { ...request, prevLogIndex, prevLogTerm: 1 }
    while ((await follower.status()).lastApplied < applied) {
      receive(appendRequest({ ...next, entries: [] }))
      await follower.read()
    }
    receive(appendRequest(next))
    await follower.read()
    return (await follower.status()).lastLogIndex
  }
  receive(appendRequest(request))
  t.is(await offerAt(50, 200), 400)
  t.is(await offerAt(100, 400), 400)
  t.is(await offerAt(200, 400), 600)
})
