/** A faulty state machine is reported, and damages neither the storage nor a follower. */
import assert from 'node:assert/strict'
import { setTimeout } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import * as io from 'io-ts'
import { FIRST_ENTRIES } from '../../../src/node/machine/EntryChecks.ts'
import { type StableStorage, startNode, type StateMachine } from '../../../src/node/Node.ts'
import { eventually, memoryNetwork, memoryStorage, onLeader } from '../Helpers.ts'

const bankCodec = io.array(io.array(io.type({ balance: io.number })))
type Bank = io.TypeOf<typeof bankCodec>
type Machine = StateMachine<Bank, string, number[]>

/** A number of accounts that only a check in the background covers. */
const LARGE = 30_000

const account = (bank: Bank) => bank.at(-1)?.at(-1) ?? assert.fail()
const withBalance = (bank: Bank, balance: number): Bank =>
  bank.with(-1, bank.at(-1)?.with(-1, { balance }) ?? [])

/** Returns a correct machine, unless it gets one of the faulty commands. Deposits go to the last account. */
const bankOf = (accounts = 2): Machine => ({
  codecs: { state: bankCodec, command: io.string, response: io.array(io.number) },
  initial: [0, 1].map(() => Array.from({ length: accounts / 2 }, () => ({ balance: 0 }))),
  apply: (bank, command) => {
    const response = [command === 'respond with NaN' ? NaN : 0]
    if (command === 'deposit in place') account(bank).balance++
    if (command === 'withdraw in place') account(bank).balance--
    if (command === 'divide') return { state: withBalance(bank, NaN), response }
    if (command === 'reset') return { state: withBalance(bank, 0), response }
    if (command !== 'deposit') return { state: bank, response }
    return { state: withBalance(bank, account(bank).balance + 1), response }
  },
  chunks: { split: (bank) => bank.map((page) => [page]), merge: (chunks) => chunks.flat() },
})

const correctedBank = (): Machine => {
  const machine = bankOf()
  return {
    ...machine,
    apply: (bank, command) => machine.apply(bank, command.replace(' in place', '')),
  }
}

const withChunks = (chunks: Partial<NonNullable<Machine['chunks']>>): Machine => {
  const machine = bankOf()
  return { ...machine, chunks: { ...(machine.chunks ?? assert.fail()), ...chunks } }
}

const storageOf = (id = 's1', stored?: unknown[]) =>
  memoryStorage({ cluster: 'c', id, initialVoters: ['s1'] }, stored)

/** Returns the storage of a server that is past its first entries, and will take a snapshot of them. */
const oldStorage = (): StableStorage => {
  const append = Array.from({ length: FIRST_ENTRIES }, () => ({ term: 1, value: null }))
  return storageOf('s1', [{ currentTerm: 1, log: { keep: 0, append } }])
}

const start = async (
  t: ExecutionContext,
  machine: Machine,
  storage = storageOf(),
  network = memoryNetwork(),
) => {
  const { id } = storage.identity
  const warnings: string[] = []
  const node = await startNode({
    id,
    machine,
    storage,
    transport: network.transport(id),
    electionTimeoutMs: 10,
    snapshotEvery: 10,
    trace: '',
    warn: (text) => warnings.push(text),
  })
  node.stopped.catch(() => undefined)
  t.teardown(() => node.stop().catch(() => undefined))
  const read = () => onLeader([node], node.read)
  if (id === 's1') await read()
  /** Proposes a command often enough for a snapshot. */
  const repeat = async (command: string): Promise<void> => {
    for (let k = 0; k < 10; k++) await node.propose(command)
  }
  return { node, warnings, read, repeat }
}

const READ_ONLY = { message: /read only property 'balance'/ }

const hasCheckpoint = (storage: StableStorage): boolean =>
  JSON.stringify(storage.recover()[0]).includes('"snapshot"')

for (const [machine, command, message] of [
  [bankOf(), 'divide', 'state[1][0].balance is NaN, which JSON cannot store'],
  [bankOf(), 'respond with NaN', 'response[0] is NaN, which JSON cannot store'],
  [
    withChunks({ merge: (chunks) => chunks.toReversed().flat() }),
    'deposit',
    'chunks.merge does not undo chunks.split: state[0][0].balance is 0, but 1 after merging',
  ],
  [
    withChunks({ split: () => assert.fail('no') }),
    'deposit',
    'chunks.split threw an exception: no',
  ],
  [
    withChunks({ merge: () => assert.fail('no') }),
    'deposit',
    'chunks.merge threw an exception: no',
  ],
  [
    withChunks({ split: (bank) => [withBalance(bank, NaN)] }),
    'deposit',
    'chunks.split returned an invalid chunk: chunk[1][0].balance is NaN',
  ],
] as const)
  test(`the first command causes one warning if ${message}`, async (t) => {
    const { node, warnings } = await start(t, machine)
    t.true(E.isRight(await node.propose(command)))
    t.true(E.isRight(await node.propose('')))
    const expected = `after entry 2, ${message}`
    t.deepEqual(
      warnings.map((warning) => warning.slice(0, expected.length)),
      [expected],
    )
  })

test('a server does not start with an initial state that JSON cannot store', async (t) => {
  const machine = { ...bankOf(), initial: [[{ balance: NaN }]] }
  await t.throwsAsync(start(t, machine), {
    message: /^in the initial state, state\[0\]\[0\].balance is NaN/,
  })
})

test('a modification at the end of a large state is found at the first command', async (t) => {
  const { node } = await start(t, bankOf(LARGE))
  await node.propose('deposit in place')
  await t.throwsAsync(node.stopped, READ_ONLY)
})

test('a caller may modify a response, even one that a session has saved', async (t) => {
  const { node } = await start(t, bankOf())
  const clientId = await onLeader([node], node.openSession)
  const propose = () => onLeader([node], () => node.propose('', { clientId, sequenceNum: 1 }))
  const response = await propose()
  response.pop()
  t.deepEqual(await propose(), [0])
})

for (const [age, storageOfAge] of [
  ['new', storageOf],
  ['old', oldStorage],
] as const) {
  test(`a reader cannot modify the state in a cluster that is ${age}`, async (t) => {
    const { node, read } = await start(t, bankOf(), storageOfAge())
    for (const balance of [0, 1]) {
      for (const bank of [await read(), (await node.status()).state])
        t.throws(() => account(bank).balance++, READ_ONLY)
      t.is(account(await read()).balance, balance)
      await node.propose('deposit')
    }
  })

  test(`an invalid response is returned once and blocks no snapshot in a cluster that is ${age}`, async (t) => {
    const cycle: unknown[] = []
    cycle.push(cycle, cycle)
    const { proxy, revoke } = Proxy.revocable({}, {})
    revoke()
    const responses = [
      [NaN],
      Object,
      Object.prototype,
      Buffer.from('a'),
      cycle,
      [proxy],
      [1n],
      'text',
    ]
    const apply: Machine['apply'] = (state, command) => ({
      state,
      response: responses[Number(command)] as number[],
    })
    const storage = storageOfAge()
    const { node, repeat } = await start(t, { ...bankOf(), apply }, storage)
    for (const k of responses.keys()) {
      const session = { clientId: await onLeader([node], node.openSession), sequenceNum: 1 }
      t.true(E.isRight(await node.propose(String(k), session)))
      t.deepEqual(await node.propose(String(k), session), E.left({ _tag: 'ResponseNotSaved' }))
    }
    await repeat('0')
    await eventually(() => !JSON.stringify(storage.recover().slice(1)).includes('sequenceNum'))
  })
}

test('apply cannot modify a response that a session has saved', async (t) => {
  const response: number[] = []
  const { node } = await start(t, { ...bankOf(), apply: (state) => ({ state, response }) })
  await node.propose('', { clientId: await onLeader([node], node.openSession), sequenceNum: 1 })
  t.true(Object.isFrozen(response))
})

test('a state is frozen after a restart from a checkpoint', async (t) => {
  const storage = oldStorage()
  const { node } = await start(t, bankOf(), storage)
  await eventually(() => hasCheckpoint(storage))
  await node.stop()
  const bank = await (await start(t, bankOf(), storage)).read()
  t.throws(() => account(bank).balance++, READ_ONLY)
})

for (const split of [(bank: Bank) => bank.map((page) => [page]), (bank: Bank) => [bank]])
  test(`a merge may consume its ${split([[], []]).length === 1 ? 'only chunk' : 'chunks'}`, async (t) => {
    const merge = (chunks: readonly Bank[]): Bank => chunks.flat().map((page) => page.splice(0))
    const { read, repeat } = await start(t, withChunks({ split, merge }))
    await repeat('deposit')
    t.deepEqual(await read(), [[{ balance: 0 }], [{ balance: 10 }]])
  })

test('a late modification does not reach the checkpoint that is being written', async (t) => {
  const storage = oldStorage()
  let resume: (() => void) | undefined
  const replace: StableStorage['replace'] = async (changes) => {
    await new Promise<void>((resolve) => (resume = resolve))
    const since = storage.recover().slice(length)
    return storage.replace([...changes, ...(since as typeof changes)])
  }
  const { node } = await start(t, bankOf(), { ...storage, replace })
  const finish = await eventually(() => resume)
  const { length } = storage.recover()
  await node.propose('deposit in place')
  finish()
  await eventually(() => hasCheckpoint(storage))
  await t.throwsAsync(node.stopped, READ_ONLY)
  t.is(account(await (await start(t, correctedBank(), storage)).read()).balance, 1)
})

test('a late modification stops the server before a command can undo it, and keeps its entry', async (t) => {
  const storage = oldStorage()
  const { node } = await start(t, bankOf(), storage)
  await eventually(() => hasCheckpoint(storage))
  await node.propose('deposit in place')
  await node.propose('withdraw in place')
  await t.throwsAsync(node.stopped, {
    message: /^apply failed at entry 1002: .*'balance'.* state is frozen, so copy/,
  })
  t.is(account(await (await start(t, correctedBank(), storage)).read()).balance, 1)
})

for (const [command, machine, warning] of [
  [
    'deposit',
    withChunks({ split: (bank) => [account(bank).balance > 0 ? bank.reverse() : bank] }),
    /could not take a snapshot.*read only/,
  ],
  ['divide', bankOf(LARGE), /could not take a snapshot.*14999..balance is NaN/],
  ['divide', bankOf(), /could not take a snapshot.*balance is NaN/],
  [
    'deposit',
    withChunks({ split: (bank) => (account(bank).balance > 0 ? assert.fail('no') : [bank]) }),
    /could not take a snapshot.*: no$/,
  ],
] as const)
  test(`a late state that fails with ${warning.source} keeps its entries until it is corrected`, async (t) => {
    const storage = oldStorage()
    const { warnings, repeat } = await start(t, machine, storage)
    await eventually(() => hasCheckpoint(storage))
    const hasCommand = () => JSON.stringify(storage.recover()).includes(command)
    await repeat(command)
    t.regex(await eventually(() => warnings.find((each) => each.includes('snapshot'))), warning)
    t.true(hasCommand())
    await repeat('reset')
    await eventually(() => !hasCommand())
  })

test('a large state with a named array property is neither written nor sent, and survives a restart', async (t) => {
  const [storage, network] = [storageOf(), memoryNetwork()]
  const machine: Machine = {
    ...bankOf(LARGE),
    apply: (bank) => ({ state: [...bank, Object.assign([], { owner: 'a' })], response: [] }),
  }
  const { node, warnings, repeat } = await start(t, machine, storage, network)
  await repeat('')
  t.regex(await eventually(() => warnings[0]), /^could not write a snapshot.*named properties/)
  await start(t, bankOf(), storageOf('s2'), network)
  void node.changeMembership({ voters: ['s1'], learners: ['s2'] })
  await eventually(() => warnings.some((text) => /^cannot send .*named properties/.test(text)))
  t.notRegex(JSON.stringify([network.sent, storage.recover()]), /balance/)
  await node.stop()
  const bank = await (await start(t, machine, storage)).read()
  t.deepEqual(Object.keys(bank.at(-1) ?? []), ['owner'])
})

/** Starts a leader with a snapshot that it never writes, so that only a transfer checks that snapshot. */
const startTransfer = async (t: ExecutionContext, machine: Machine, command: string) => {
  const network = memoryNetwork()
  let isWriting = false
  const replace = () => new Promise<never>(() => (isWriting = true))
  const leader = await start(t, machine, { ...oldStorage(), replace }, network)
  await eventually(() => isWriting)
  await leader.node.propose(command)
  const follower = await start(t, machine, storageOf('s2'), network)
  void leader.node.changeMembership({ voters: ['s1'], learners: ['s2'] })
  const hasSentState = () => JSON.stringify(network.sent).includes('balance')
  return { leader, follower, hasSentState }
}

test('a leader sends no chunks that do not add up to its state', async (t) => {
  const machine = withChunks({ merge: (chunks) => chunks.at(-1) ?? [] })
  const { leader, hasSentState } = await startTransfer(t, machine, 'deposit')
  t.regex(
    await eventually(() => leader.warnings[0]),
    /^cannot send the snapshot .* state is an array of length 2, but an array of length 1/,
  )
  t.true(E.isRight(await leader.node.propose('deposit')))
  t.false(hasSentState())
})

test('a leader sends no chunks of a modified state', async (t) => {
  const { leader, hasSentState } = await startTransfer(t, bankOf(), 'deposit in place')
  await t.throwsAsync(leader.node.stopped, READ_ONLY)
  t.false(hasSentState())
})

test('a leader sends the chunks of a correct machine, and the follower freezes their state', async (t) => {
  const { follower, hasSentState } = await startTransfer(t, bankOf(), 'deposit')
  await eventually(async () => account((await follower.node.status()).state).balance === 1)
  t.true(hasSentState())
  t.true(Object.isFrozen((await follower.node.status()).state[0]?.[0]))
})

test('a busy leader keeps its snapshot during a long check, and the follower catches up', async (t) => {
  const check = { hasStarted: false, mayEnd: false }
  // Only the check iterates over the chunks. It gets empty ones until the test lets it end.
  const split = (bank: Bank) =>
    Object.assign([bank], {
      *[Symbol.iterator]() {
        check.hasStarted = true
        while (!check.mayEnd) yield []
        yield bank
      },
    })
  const { leader, follower } = await startTransfer(t, withChunks({ split }), 'deposit')
  const snapshotIndex = async () => (await leader.node.status()).server.snapshot.lastIncludedIndex
  await eventually(() => check.hasStarted)
  const checkedIndex = await snapshotIndex()
  await leader.repeat('deposit')
  // A leader waits about 20 maximum election timeouts for a follower to make progress. These are 40.
  await setTimeout(800)
  await leader.repeat('deposit')
  t.is(await snapshotIndex(), checkedIndex)
  check.mayEnd = true
  await eventually(async () => account((await follower.node.status()).state).balance === 21)
})
