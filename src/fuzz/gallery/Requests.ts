/** Gallery runs that follow a request from its arrival at any server to its response (dissertation §6.2 and §6.3). */
import { type AdapterInput, isForward } from '../../trace/Adapter.ts'
import { openSession } from './Clients.ts'
import type { GalleryBug } from './GalleryBug.ts'
import {
  abortRun,
  assume,
  deliver,
  deliveryOf,
  type GalleryCluster,
  intercept,
  lastExecuted,
  lastIndexOf,
  logTailOf,
  offerInput,
  perform,
  tryInput,
} from './GalleryCluster.ts'
import { readAt, servesBelow, waitingReads } from './ReadSteps.ts'
import { bootstrapWithSuccess, commitAll, inAnyFailover, reported } from './Results.ts'
import { settles } from './Settling.ts'
import {
  ackOfEntry,
  appends,
  bootstrap,
  catchUp,
  command,
  elect,
  exchange,
  propose,
  proposeAndReplicate,
  replicate,
  sendHeartbeat,
} from './Steps.ts'

export const NO_VALUES =
  'the test needs the values that clients get, but the adapter does not report them'

const withReadsIfAny = { optionSets: [['ReadIndex'], []] } as const

const hasSucceeded = (c: GalleryCluster, { args }: AdapterInput): boolean =>
  reported(c, 'succeeded').includes(args?.v ?? '')

/** Delivers the forwarding messages, and no others, until none is left. */
const relay = async (c: GalleryCluster): Promise<void> => {
  for (const envelope of intercept(c, isForward)) await deliver(c, envelope)
  if (c.network.inFlight().some(isForward)) await relay(c)
}

/** Gives two commands and two reads to each server that takes them, before leader s1 can answer any. */
const submitBatch = async (c: GalleryCluster): Promise<void> => {
  for (const server of c.can?.includes('anyRole') ? c.voters : ['s1'])
    for (let k = 0; k < 2; k++) {
      await tryInput(c, command(c, server))
      if (c.options.includes('ReadIndex')) await readAt(c, server)
    }
  await relay(c)
  // The next request then carries all of the entries, so that one response commits them.
  intercept(c)
}

/** Gives two reads to s2, which get the same index and then wait together for its state machine. */
const readWhileApplyingLags = async (c: GalleryCluster): Promise<void> => {
  if (!c.can?.includes('anyRole') || !c.options.includes('ReadIndex')) return
  c.slowToApply.add('s2')
  await proposeAndReplicate(c, 's1', 's2', 's3')
  for (let k = 0; k < 2; k++) await readAt(c, 's2')
  await exchange(c, ['s1', 's2'])
  await replicate(c, 's1', 's2', 's3')
  c.slowToApply.clear()
}

/** Returns true if every request that a server has accepted has a response. */
const isAllAnswered = (c: GalleryCluster): boolean => {
  const answers = (['succeeded', 'failed', 'unknown'] as const).flatMap((kind) => reported(c, kind))
  const isAnswered = ({ input: { args } }: GalleryCluster['steps'][number]): boolean =>
    args?.v === undefined || answers.includes(args.v)
  return waitingReads(c).length === 0 && c.steps.every(isAnswered)
}

/** Has s2 forward a command that leader s1 appends. Returns the command and the message. */
const forwardCommand = async (c: GalleryCluster) => {
  const request = command(c, 's2')
  const forward =
    (await offerInput(c, request)).find(isForward) ??
    abortRun('the test needs a follower to forward a command, but s2 did not')
  assume(
    await appends(c, deliveryOf(c, forward)),
    'the test needs s1 to append a forwarded command, but it did not',
  )
  return { v: request.args?.v, forward }
}

/** Has s2 forward a read, and returns the leader's undelivered response, if there is one. */
const withholdReadResponse = async (c: GalleryCluster) => {
  await readAt(c, 's2')
  const next = () => exchange(c, ['s1', 's2'], (it) => isForward(it) && it.message.dest === 's2')
  const response = await next()
  if (response !== undefined) return response
  await sendHeartbeat(c, 's1', 's2')
  return next()
}

/** Returns true if s2 serves a read without an entry that was committed while an earlier read was waiting. */
const servesStaleRead = async (c: GalleryCluster, restarts: boolean): Promise<boolean> => {
  const old = await withholdReadResponse(c)
  if (restarts) {
    await perform(c, 's2', 'Restart')
    await replicate(c, 's1', 's2')
  }
  const index = await proposeAndReplicate(c, 's1', 's3')
  const read = await readAt(c, 's2')
  if (old !== undefined) await deliver(c, old)
  c.slowToApply.add('s2')
  await exchange(c, ['s1', 's2'])
  await catchUp(c, 's1', 's3', 's2')
  c.slowToApply.clear()
  await replicate(c, 's1', 's2', 's3')
  return servesBelow(c, read, index)
}

export const requestBugs: readonly GalleryBug[] = [
  {
    name: 'RetryAcknowledgedBeforeCommit',
    catalogNumber: 68,
    section: 'D 6.3',
    seenIn: 'textbook',
    symptom: 'a leader reports success for the retry of a command that is not committed yet',
    optionSets: [['ClientSessions']],
    maskedBy: ['SuccessBeforeCommit'],
    run: async (c) => {
      await bootstrapWithSuccess(c)
      const args = { c: await openSession(c), n: 1, v: 'once' }
      const request = { server: 's1', action: 'SessionRequest', args } as const
      await perform(c, 's1', request.action, args)
      const index = lastIndexOf(c, 's1')
      await tryInput(c, request)
      if (hasSucceeded(c, request)) return true
      await ackOfEntry(c, 's1', 's2', index)
      await elect(c, 's2', 's3')
      await tryInput(c, { ...request, server: 's2' })
      if (hasSucceeded(c, request)) return true
      // The check of the whole run compares the values of these retries, which a later command must not change.
      await commitAll(c, 's2', 's1', 's3')
      await tryInput(c, { ...request, server: 's2' })
      await replicate(c, 's2', 's3')
      return false
    },
  },
  {
    name: 'FollowerAcknowledgesCommand',
    catalogNumber: 68,
    section: 'D 6.2',
    seenIn: 'textbook',
    symptom: 'a follower reports success for a command that no follower has stored',
    needs: 'anyRole',
    maskedBy: ['SuccessBeforeCommit'],
    run: async (c) => {
      await bootstrapWithSuccess(c)
      const request = command(c, 's2')
      await tryInput(c, request)
      await relay(c)
      return hasSucceeded(c, request)
    },
  },
  {
    name: 'ForwardedCommandExecutedTwice',
    catalogNumber: 61,
    section: 'D 6.2',
    seenIn: 'fluree/db#1839',
    symptom: 'a command is executed again when the message that forwards it is repeated',
    advice: 'If your transport removes duplicates, the adapter must report them as "lost".',
    needs: 'anyRole',
    run: async (c) => {
      await bootstrap(c)
      const first = await forwardCommand(c)
      await proposeAndReplicate(c, 's1', 's2', 's3')
      if (!c.isOrdered) await deliver(c, first.forward)
      await replicate(c, 's1', 's2', 's3')
      if (lastExecuted(c, 's1') === first.v) return true
      // A follower that gets no response may repeat the message itself, to the next leader.
      const second = await forwardCommand(c)
      await proposeAndReplicate(c, 's1', 's3')
      await elect(c, 's3', 's2')
      await replicate(c, 's3', 's2')
      return lastExecuted(c, 's3') === second.v
    },
  },
  {
    name: 'FollowerServesStaleRead',
    catalogNumber: 70,
    section: 'D 6.4',
    seenIn: 'tikv/tikv#4764',
    symptom: 'a follower serves a read without an entry that was committed before the read began',
    needs: 'anyRole',
    optionSets: [['ReadIndex']],
    run: async (c) => {
      await bootstrap(c)
      // A restart may reset the counter that tells the follower's reads apart.
      return (!c.isOrdered && (await servesStaleRead(c, true))) || servesStaleRead(c, false)
    },
  },
  {
    name: 'ClientGetsWrongValue',
    catalogNumber: 71,
    section: '8',
    seenIn: 'RedisLabs/redisraft#26',
    symptom: 'a client gets a value that neither its command nor the current state produced',
    advice: 'A command must return the previous command, and a read must return the last one.',
    ...withReadsIfAny,
    run: async (c) => {
      await bootstrapWithSuccess(c)
      await submitBatch(c)
      await deliver(c, await ackOfEntry(c, 's1', 's2', lastIndexOf(c, 's1')))
      // A follower must not rely on the order of the leader's responses.
      if (!c.isOrdered)
        for (const response of intercept(c, isForward).toReversed()) await deliver(c, response)
      await replicate(c, 's1', 's2', 's3')
      const read = c.options.includes('ReadIndex') ? await readAt(c, 's1') : undefined
      await replicate(c, 's1', 's2', 's3')
      const log = logTailOf(c, 's1').flatMap(({ value }) => value ?? [])
      const verdicts = c.steps.flatMap(({ server, results, reads }) => [
        ...(results?.succeeded ?? []).flatMap((it) => {
          if (typeof it === 'string' || log.indexOf(it.command) < 1) return []
          return it.value === log[log.indexOf(it.command) - 1]
        }),
        ...(reads?.served ?? []).flatMap((it) => {
          if (typeof it === 'string' || server !== read?.server || it.id !== read.id) return []
          return log.length === 0 ? [] : it.value === log.at(-1)
        }),
      ])
      assume(verdicts.length > 0, NO_VALUES)
      return verdicts.includes(false)
    },
  },
  {
    name: 'BatchedRequestNeverAnswered',
    catalogNumber: 72,
    section: 'D 6.2',
    seenIn: 'tikv/tikv#4764',
    symptom: 'a server answers only some of the requests that arrive together',
    needs: 'answers',
    ...withReadsIfAny,
    run: async (c) => {
      await bootstrap(c)
      await submitBatch(c)
      const leavesRequest = async () =>
        !(await settles(c, ['s1', 's2', 's3'], () => isAllAnswered(c)))
      if (await leavesRequest()) return true
      await readWhileApplyingLags(c)
      return leavesRequest()
    },
  },
  {
    name: 'DeposedLeaderNeverAnswers',
    catalogNumber: 72,
    section: 'D 6.2',
    seenIn: 'Hoverbear/old-raft-rs#115',
    symptom: 'a deposed leader leaves a request unanswered, although it hears from its successor',
    needs: 'answers',
    ...withReadsIfAny,
    maskedBy: ['BatchedRequestNeverAnswered'],
    run: async (c) => {
      await bootstrap(c)
      return inAnyFailover(c, async ([deposed, successor, voter], failOver) => {
        // The successor's log stays too short to reach the index of the last of these commands.
        await propose(c, deposed, 3)
        if (c.options.includes('ReadIndex')) await readAt(c, deposed)
        await failOver()
        await commitAll(c, successor, voter, deposed)
        return !(await settles(c, [successor, voter, deposed], () => isAllAnswered(c)))
      })
    },
  },
]
