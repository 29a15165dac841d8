/**
 * Combinators that derive a faulty rule from a correct one by changing its inputs or its result.
 */
import { map, none } from 'fp-ts/lib/Option.js'
import { type DiskChange, type Effect, persist } from '../../src/raft/Effect.ts'
import { type Entry, fromEntries, toEntries } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import { type Received, type Rule, type Step, taken } from '../../src/raft/Rule.ts'
import type { Constants, Options } from '../../src/raft/Constants.ts'
import { follower, type Role, type Server } from '../../src/raft/Server.ts'

/** Returns a rule that is enabled only if `condition` also holds. */
export const onlyIf =
  <A>(rule: Rule<A>, condition: (server: Server, argument: A) => boolean): Rule<A> =>
  (constants, server, argument) =>
    condition(server, argument) ? rule(constants, server, argument) : none

/** Returns a rule that passes the resulting step through `change`. */
export const mapStep =
  <A>(
    rule: Rule<A>,
    change: (step: Step, before: Server, argument: A, constants: Constants) => Step,
  ): Rule<A> =>
  (constants, server, argument) =>
    map((step: Step) => change(step, server, argument, constants))(
      rule(constants, server, argument),
    )

/** Returns a rule that transforms its argument before it runs. */
export const mapArgument =
  <A>(rule: Rule<A>, transform: (argument: A, server: Server) => A): Rule<A> =>
  (constants, server, argument) =>
    rule(constants, server, transform(argument, server))

/** Returns a rule that passes its effects through `change` and leaves the state as it is. */
export const withEffects = <A>(
  rule: Rule<A>,
  change: (effects: readonly Effect[], before: Server) => readonly Effect[],
): Rule<A> => mapStep(rule, (step, before) => ({ ...step, effects: change(step.effects, before) }))

const isPersist = ({ _tag }: Effect): boolean => _tag === 'Persist'

export const withoutPersist = (effects: readonly Effect[]): readonly Effect[] =>
  effects.filter((effect) => !isPersist(effect))

export const persistLast = (effects: readonly Effect[]): readonly Effect[] => [
  ...withoutPersist(effects),
  ...effects.filter(isPersist),
]

/** Returns a function that replaces a step's atomic write with one separate write per change. */
export const persistSeparately =
  (...changes: readonly DiskChange[]) =>
  (effects: readonly Effect[]): readonly Effect[] => [
    ...changes.map(persist),
    ...withoutPersist(effects),
  ]

/** Returns the step with `change` applied to each outgoing message. */
export const mapMessages = (step: Step, change: (message: Message) => Message): Step => ({
  ...step,
  effects: step.effects.map((effect) =>
    effect._tag === 'Send' ? { ...effect, message: change(effect.message) } : effect,
  ),
})

/** Returns true if the step sends a successful AppendEntries response. */
export const accepts = (step: Step): boolean =>
  step.effects.some(
    (effect) =>
      effect._tag === 'Send' &&
      effect.message.type === 'AppendEntriesResponse' &&
      effect.message.success,
  )

/** Returns the step with the server's role replaced. */
export const withRole = (step: Step, role: Role): Step => ({
  ...step,
  server: { ...step.server, role },
})

/** Returns the step with the server's log replaced, both in memory and on disk. */
export const withEntries = (step: Step, before: Server, entries: readonly Entry[]): Step => {
  // Rewriting the whole log would be a second bug, which a check could detect instead of the first.
  const differs = toEntries(before.log).findIndex(({ term }, k) => term !== entries[k]?.term)
  const keep = differs === -1 ? before.log.length : differs
  const write = persist({ log: { keep, append: entries.slice(keep) } })
  return {
    server: { ...step.server, log: fromEntries(entries) },
    effects: [write, ...withoutPersist(step.effects)],
  }
}

/**
 * An off-by-one majority check. Returns true if `count` is at least half of the servers, rounded
 * down.
 */
export const isHalf = (constants: Constants, count: number): boolean =>
  count >= Math.floor(constants.servers.length / 2)

/** Returns a rule that runs with the given options overridden. */
export const withOptions =
  <A>(rule: Rule<A>, overrides: Partial<Options>): Rule<A> =>
  (constants, server, argument) =>
    rule({ ...constants, options: { ...constants.options, ...overrides } }, server, argument)

/**
 * Returns a rule that runs on the server state from `transform`. Afterward, the fields that
 * `restore` selects from the original state overwrite those of the result.
 */
export const withAlteredState =
  <A>(
    rule: Rule<A>,
    transform: (server: Server, argument: A) => Server,
    restore: (server: Server) => Partial<Server>,
  ): Rule<A> =>
  (constants, server, argument) =>
    map((step: Step) => ({ ...step, server: { ...step.server, ...restore(server) } }))(
      rule(constants, transform(server, argument), argument),
    )

/** Adopts a message's higher term, even for message types whose term must not be adopted. */
export const adoptTerm: Rule<Received> = (_constants, server, { m }) => {
  if (m.term <= server.currentTerm) return none
  const changes = { currentTerm: m.term, votedFor: null }
  return taken({ ...server, ...changes, role: follower }, [persist(changes)])
}
