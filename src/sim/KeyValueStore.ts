/**
 * An example state machine: a map from string keys to string values. A command is a string of
 * space-separated words, and every command returns the key's previous value.
 *
 *     get KEY           leaves the key unchanged
 *     set KEY VALUE     replaces the key's value
 *     append KEY VALUE  appends to the key's value
 *     delete KEY        removes the key
 *
 * A value may contain spaces, but a key may not. Because `append` is not idempotent, it exposes a
 * request that executes twice.
 */
import type { Json, EncodedMachine } from '../raft/EncodedMachine.ts'

/** The store's state, an immutable map from keys to values. */
export type Store = Readonly<Record<string, string>>

/** Returns the key's value, or null if the key is not set. */
const valueOf = (store: Store, key: string): string | null =>
  (Object.hasOwn(store, key) ? store[key] : undefined) ?? null

const without = (store: Store, key: string): Store => {
  const { [key]: _, ...others } = store
  return others
}

interface Command {
  readonly verb: string
  readonly key: string
  readonly value: string
}

const parseCommand = (command: string): Command => {
  const [verb = '', key = '', ...words] = command.split(' ')
  return { verb, key, value: words.join(' ') }
}

/** Returns the store after a command. An unknown command is a no-op on every server. */
const execute = (store: Store, { verb, key, value }: Command): Store => {
  switch (verb) {
    case 'set':
      return { ...store, [key]: value }
    case 'append':
      return { ...store, [key]: `${valueOf(store, key) ?? ''}${value}` }
    case 'delete':
      return without(store, key)
    default:
      return store
  }
}

const isStore = (state: Json): state is Store =>
  typeof state === 'object' &&
  state !== null &&
  !Array.isArray(state) &&
  Object.values(state).every((value) => typeof value === 'string')

/** Narrows `state` to a Store. Throws if it is not an object with string values. */
const storeOf = (state: Json): Store => {
  if (isStore(state)) return state
  throw new Error('the state of a key-value store must be an object with string values')
}

/** Splits a list into chunks of at most `length` items. An empty list yields one empty chunk. */
const chunksOf = <A>(items: readonly A[], length: number): readonly (readonly A[])[] => {
  const count = Math.max(1, Math.ceil(items.length / length))
  return Array.from({ length: count }, (_, k) => items.slice(k * length, (k + 1) * length))
}

/** Returns a key-value store whose snapshot chunks hold at most the given number of keys (>= 1). */
export const chunkedKeyValueStore = (keysPerChunk: number): EncodedMachine => ({
  initial: {},
  apply: (state, command) => {
    const store = storeOf(state)
    const parsed = parseCommand(command)
    return { state: execute(store, parsed), response: valueOf(store, parsed.key) }
  },
  snapshot: (state) =>
    chunksOf(Object.entries(storeOf(state)), keysPerChunk).map((pairs) =>
      Object.fromEntries(pairs),
    ),
  canSave: () => true,
  restore: (chunks) =>
    Object.fromEntries(chunks.flatMap((chunk) => Object.entries(storeOf(chunk)))),
})

/** A key-value store whose state fits in one snapshot chunk, as in the specification. */
export const keyValueStore: EncodedMachine = chunkedKeyValueStore(Number.MAX_SAFE_INTEGER)
