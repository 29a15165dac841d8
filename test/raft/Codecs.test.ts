import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import * as O from 'fp-ts/lib/Option.js'
import type * as io from 'io-ts'
import { findImplausibility } from '../../src/host/Host.ts'
import { stable } from '../../src/raft/Configuration.ts'
import { initialServer } from '../../src/raft/Disk.ts'
import {
  configurationCodec,
  type DiskChange,
  diskChangeCodec,
  type Event,
  type Message,
  messageCodec,
  type Server,
  serverIdCodec,
  step,
} from '../../src/raft/Raft.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import { encodeMachine } from '../../src/raft/TypedMachine.ts'
import { counter } from './counter.ts'
import { appendRequest } from './Fixtures.ts'

const [messages, changes] = [messageCodec(counter), diskChangeCodec(counter)]
const shared = ['PreVote', 'LeaderNoOp', 'ConflictHint', 'ClientSessions', 'Compaction']
const more = ['ReadIndex', 'LeadershipTransfer', 'JointConsensus']

/** Runs three servers through every kind of message and entry. Records all that happens. */
const record = (storage: string) => {
  const options = [...shared, ...more, storage]
  const constants = constantsOf(['s1', 's2', 's3'], { options, machine: encodeMachine(counter) })
  const servers = new Map<string, Server>()
  const deliveries: { readonly server: Server; readonly message: Message }[] = []
  const written: DiskChange[] = []
  const run = (first: string, event: Event, down = ''): void => {
    const queue: (readonly [string, Event])[] = [[first, event]]
    for (const [id, next] of queue) {
      const server = servers.get(id) ?? initialServer(constants, id)
      if (next._tag === 'Receive') deliveries.push({ server, message: next.message })
      const outcome = step(constants, server, next)
      servers.set(id, outcome.server)
      for (const effect of outcome.effects) {
        if (effect._tag === 'Persist') written.push(effect.change)
        if (effect._tag === 'Write') written.push({ log: effect.change })
        if (effect._tag === 'Write') queue.push([id, { _tag: 'WriteCompleted' }])
        if (effect._tag === 'Send' && effect.message.dest !== down)
          queue.push([effect.message.dest, { _tag: 'Receive', message: effect.message }])
      }
    }
  }
  const script: readonly Event[] = [
    { _tag: 'ElectionTimeout' },
    { _tag: 'RegisterClient' },
    { _tag: 'RegisterClient' },
    { _tag: 'SessionRequest', clientId: 2, sequenceNum: 1, value: '5' },
    { _tag: 'HeartbeatTimeout' },
    { _tag: 'TakeSnapshot' },
    { _tag: 'ClientRequest', value: '7' },
    { _tag: 'Read' },
  ]
  for (const event of script) run('s1', event, 's3')
  run('s1', { _tag: 'HeartbeatTimeout' })
  run('s1', { _tag: 'ChangeConfiguration', newVoters: ['s1', 's2'] })
  run('s1', { _tag: 'HeartbeatTimeout' })
  run('s1', { _tag: 'HeartbeatTimeout' })
  run('s1', { _tag: 'TransferLeadership', to: 's2' })
  return { deliveries: deliveries.map((each) => ({ ...each, constants })), written }
}

const runs = ['AsynchronousStorage', 'ConfigurationAppliedLate'].map(record)
const deliveries = runs.flatMap((run) => run.deliveries)
const sent = deliveries.map(({ message }) => message)
const written = runs.flatMap((run) => run.written)

/** Returns true if the codec accepts the value. Its two ways of checking must agree. */
const accepts = <A>(codec: io.Type<A>, value: unknown): boolean => {
  if (E.isRight(codec.decode(value)) !== codec.is(value)) throw new Error('is and decode disagree')
  return codec.is(value)
}

/** Returns the values that result from replacing one part of `value`, at any depth, with an edit of it. */
const variants = (value: unknown, edit: (part: unknown) => readonly unknown[]): unknown[] => {
  const parts: [string, unknown][] = value instanceof Object ? Object.entries(value) : []
  const nested = parts.flatMap(([key, part]) =>
    variants(part, edit).map((other): unknown =>
      Array.isArray(value)
        ? value.with(Number(key), other)
        : { ...(value as object), [key]: other },
    ),
  )
  return [...edit(value), ...nested]
}

const isRecord = (part: unknown): part is object => part instanceof Object && !Array.isArray(part)
const withExtraKey = (part: unknown) => (isRecord(part) ? [{ ...part, extra: 1 }] : [])
/** Removes each key in turn, except for a session's response, which is optional. */
const withoutAKey = (part: unknown) => {
  const fields = isRecord(part) ? Object.entries(part) : []
  return fields.flatMap(([key], k) =>
    key === 'response' ? [] : [Object.fromEntries(fields.toSpliced(k, 1))],
  )
}
const withWrongType = (part: unknown) => {
  if (typeof part === 'number') return [String(part)]
  return Array.isArray(part) ? [{}] : [[]]
}

test('every message and disk change of a real run survives JSON and its codec', (t) => {
  t.is(new Set(sent.map(({ type }) => type)).size, 9)
  t.is(new Set(written.flatMap((change) => Object.keys(change))).size, 7)
  for (const m of sent) t.deepEqual(messages.decode(JSON.parse(JSON.stringify(m))), E.right(m))
  for (const c of written) t.deepEqual(changes.decode(JSON.parse(JSON.stringify(c))), E.right(c))
})

test('a wrong type, a missing key or an extra key is rejected at any depth', (t) => {
  const accepted = <A>(
    codec: io.Type<A>,
    values: readonly A[],
    edit: typeof withWrongType | typeof withExtraKey,
  ) => values.flatMap((value) => variants(value, edit)).filter((value) => codec.is(value))
  for (const edit of [withWrongType, withExtraKey, withoutAKey])
    t.deepEqual(accepted(messages, sent, edit), [])
  for (const edit of [withWrongType, withExtraKey])
    t.deepEqual(accepted(changes, written, edit), [])
})

test('a term must be a nonnegative safe integer', (t) => {
  for (const term of ['7', -1, 1.5, 2 ** 53, null]) {
    t.false(accepts(messages, { ...appendRequest(), term }))
    t.false(accepts(changes, { currentTerm: term }))
  }
})

test("a command must be JSON that the machine's codec accepts", (t) => {
  const results = ['7', '"7"', 'seven', ''].map((value) =>
    accepts(messages, appendRequest({ entries: [{ term: 1, value }] })),
  )
  t.deepEqual(results, [true, false, false, false])
})

test('the terms in a request must be in order', (t) => {
  const isValid = (prevLogIndex: number, prevLogTerm: number, ...terms: number[]) => {
    const entries = terms.map((term) => ({ term, value: null }))
    return accepts(messages, appendRequest({ term: 3, prevLogIndex, prevLogTerm, entries }))
  }
  t.true(isValid(1, 1, 1, 3))
  const invalid = [isValid(0, 1), isValid(1, 0), isValid(0, 0, 0), isValid(1, 2, 1)]
  t.false([...invalid, isValid(1, 1, 3, 2), isValid(1, 1, 4), isValid(1, 4)].includes(true))
})

test('a snapshot has the sessions first, and then valid state', (t) => {
  const valid = {
    type: 'InstallSnapshotRequest',
    source: 's2',
    dest: 's1',
    term: 1,
    offset: 0,
    done: true,
    lastIncludedIndex: 1,
    lastIncludedTerm: 1,
    configuration: stable(['s1']),
    data: [{ sessions: [] }, { state: 7 }],
  }
  t.true(accepts(messages, valid))
  for (const change of [
    { data: [] },
    { data: [{ sessions: [] }] },
    { data: [{ state: 7 }, { state: 7 }] },
    { data: [{ sessions: [] }, { state: '7' }] },
    { offset: 1 },
    { lastIncludedTerm: 0 },
    { lastIncludedTerm: 2 },
  ])
    t.false(accepts(messages, { ...valid, ...change }), JSON.stringify(change))
})

test('a configuration has a voter, sorted ids, and no learner that is a voter', (t) => {
  const valid = { voters: ['a', 'b'], newVoters: ['c'], learners: ['d'] }
  t.true(accepts(configurationCodec, valid))
  for (const voters of [[], ['b', 'a'], ['a', 'a'], ['d']])
    t.false(accepts(configurationCodec, { ...valid, voters }))
  t.false(accepts(configurationCodec, { ...valid, learners: ['c'] }))
  for (const id of ['', 'a b', 'é', 'a\n', 'a'.repeat(256)]) t.false(accepts(serverIdCodec, id))
})

const withOtherValue = (part: unknown): readonly unknown[] => {
  if (typeof part === 'number') return [0, part - 1, part + 1, part + 3]
  if (typeof part === 'boolean') return [!part]
  return Array.isArray(part) ? [part.slice(1), part.concat(part)] : []
}

const forgery = fc.record({
  message: fc.constantFrom(...sent),
  edits: fc.array(fc.nat(), { maxLength: 3 }),
})

testProp(
  'no sequence of decoded, plausible messages makes step throw',
  [fc.constantFrom(...deliveries), fc.array(forgery, { minLength: 8, maxLength: 16 })],
  (t, { constants, server: first }, forgeries) => {
    let server = first
    for (const { message, edits } of forgeries) {
      const source = server.id === 's2' ? 's1' : 's2'
      const forged = edits.reduce<unknown>(
        (value, k) => {
          const all = variants(value, withOtherValue)
          return all[k % all.length]
        },
        { ...message, source, dest: server.id },
      )
      if (!messages.is(forged) || O.isSome(findImplausibility(server, forged))) continue
      server = step(constants, server, { _tag: 'Receive', message: forged }).server
      server = step(constants, server, { _tag: 'HeartbeatTimeout' }).server
    }
    t.true(server.commitIndex <= server.log.length)
  },
  { numRuns: 300 },
)

test('a server without chunks rejects a snapshot that it would have to merge', (t) => {
  const chunked = messageCodec({
    ...counter,
    chunks: { split: (n) => [n, 0], merge: ([n = 0]) => n },
  })
  const request = sent.find(({ type }) => type === 'InstallSnapshotRequest')
  for (const part of [
    { offset: 1, data: [{ state: 1 }], done: false },
    { offset: 2, data: [{ state: 0 }], done: true },
    { offset: 0, data: [{ sessions: [] }, { state: 1 }, { state: 0 }], done: true },
  ]) {
    t.true(chunked.is({ ...request, ...part }))
    t.regex(JSON.stringify(messages.decode({ ...request, ...part })), /does not define chunks/)
  }
})
