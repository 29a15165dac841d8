/** Compares the lesson's short `step` with the core's, in random runs. */
import { deepStrictEqual } from 'node:assert'
import test from 'ava'
import { toNullable } from 'fp-ts/lib/Option.js'
import * as basic from '../../docs/basic/Raft.ts'
import { type BasicEvent, step as shortStep } from '../../examples/reducer/step.ts'
import type { Event } from '../../src/raft/Event.ts'
import { invariantViolated } from '../../src/raft/Invariant.ts'
import { toEntries } from '../../src/raft/Log.ts'
import { defaultPolicy } from '../../src/raft/Policy.ts'
import { constantsOf, type Server } from '../../src/raft/Server.ts'
import { step } from '../../src/raft/step.ts'
import { seeded, xoshiro128 } from '../../src/sim/Random.ts'
import { toFullEffect, toFullMessage, toFullServer } from './FullCore.ts'

const STEPS_PER_SERVER = 150
const SEEDS = [1, 2]

/** Any of this many latest messages can arrive next, so some arrive twice, late or never. */
const IN_FLIGHT = 8

const UNLIMITED = { ...defaultPolicy, maxEntries: Infinity }

const toFullEvent = (event: BasicEvent): Event =>
  event._tag === 'Receive' ? { ...event, message: toFullMessage(event.message) } : event

/** Replaces the log with an array, because comparing its shared nodes is slow. */
const withEntries = (server: Server) => ({ ...server, log: toEntries(server.log) })

/** Returns the actions of one random run. Throws at the first step in which the versions differ. */
const compareRun = (ids: readonly string[], seed: number): readonly string[] => {
  const random = xoshiro128(seeded(seed))
  const pick = <A>(items: readonly A[]): A =>
    items[random() % items.length] ?? invariantViolated('the list is empty')
  const constants = constantsOf(ids)
  const servers = new Map<string, basic.Server>()
  const serverOf = (id: string) => servers.get(id) ?? basic.initialServer(constants, id)
  const sent: basic.Message[] = []
  const taken: string[] = []

  const randomEvent = (): BasicEvent => {
    const percent = random() % 100
    if (percent < 3) return { _tag: 'ElectionTimeout' }
    if (percent < 13) return { _tag: 'ClientRequest', value: `v${taken.length}` }
    if (percent < 23 || sent.length === 0) return { _tag: 'HeartbeatTimeout' }
    return { _tag: 'Receive', message: pick(sent.slice(-IN_FLIGHT)) }
  }

  for (let k = 0; k < STEPS_PER_SERVER * ids.length; k++) {
    const event = randomEvent()
    const id = event._tag === 'Receive' ? event.message.dest : pick(ids)
    const restarted =
      random() % 100 === 0 ? toNullable(basic.Restart(constants, serverOf(id), {})) : null
    const before = restarted?.server ?? serverOf(id)
    const short = shortStep(constants, before, event)
    const full = step(constants, toFullServer(constants, before), toFullEvent(event), UNLIMITED)
    deepStrictEqual(withEntries(toFullServer(constants, short.server)), withEntries(full.server))
    deepStrictEqual(short.effects.map(toFullEffect), full.effects)
    servers.set(id, short.server)
    for (const effect of short.effects) if (effect._tag === 'Send') sent.push(effect.message)
    if (restarted !== null) taken.push('Restart')
    taken.push(...full.labels.map(({ action }) => action))
  }
  return taken
}

const RULES = Object.keys(basic).filter((name) => name !== 'initialServer')

const RULES_WITHOUT_MESSAGES = [
  'Timeout',
  'BecomeLeader',
  'ClientRequest',
  'AdvanceCommitIndex',
  'ApplyEntry',
  'Restart',
]

for (const size of [1, 2, 3, 4, 5])
  test(`the short step returns the core's states and effects in a cluster of ${size}`, (t) => {
    const ids = Array.from({ length: size }, (_, k) => `s${k + 1}`)
    const taken = new Set(SEEDS.flatMap((seed) => compareRun(ids, seed)))
    t.deepEqual([...taken].toSorted(), (size === 1 ? RULES_WITHOUT_MESSAGES : RULES).toSorted())
  })
