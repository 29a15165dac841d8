/**
 * A state machine to replicate: a store of texts under keys. Its commands are texts of words, each
 * about one key, and the answer to any of them is what the key held before:
 *
 *     get KEY          the key keeps what it holds
 *     set KEY VALUE    it holds the value from then on
 *     append KEY VALUE the value is put behind what it holds
 *     delete KEY       it holds nothing
 *
 * A value may have spaces in it, a key may not. To append twice is not the same as once, so a request
 * that takes effect twice shows.
 */
import type { Json, StateMachine } from '../raft/StateMachine.ts'

/** What each key holds; never written to. */
export type Store = Readonly<Record<string, string>>

/** null where the key holds nothing. */
const heldBy = (store: Store, key: string): string | null =>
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

const parsed = (command: string): Command => {
  const [verb = '', key = '', ...words] = command.split(' ')
  return { verb, key, value: words.join(' ') }
}

/** What no command says is no command: it changes nothing, on every server alike. */
const executed = (store: Store, { verb, key, value }: Command): Store => {
  switch (verb) {
    case 'set':
      return { ...store, [key]: value }
    case 'append':
      return { ...store, [key]: `${heldBy(store, key) ?? ''}${value}` }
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

/** @throws Error for what is no state of a store */
const storeOf = (state: Json): Store => {
  if (isStore(state)) return state
  throw new Error('the state of a key-value store is an object of texts by key')
}

/** Parts of a list, of `length` items or, the last one, of fewer; at least one part. */
const parts = <A>(items: readonly A[], length: number): readonly (readonly A[])[] => {
  const count = Math.max(1, Math.ceil(items.length / length))
  return Array.from({ length: count }, (_, k) => items.slice(k * length, (k + 1) * length))
}

/** The store whose snapshots have pieces of at most so many keys; at least 1. */
export const keyValueStoreInPieces = (keysPerPiece: number): StateMachine => ({
  initial: {},
  apply: (state, command) => {
    const store = storeOf(state)
    const asked = parsed(command)
    return { state: executed(store, asked), response: heldBy(store, asked.key) }
  },
  snapshot: (state) =>
    parts(Object.entries(storeOf(state)), keysPerPiece).map((pairs) => Object.fromEntries(pairs)),
  restore: (pieces) =>
    Object.fromEntries(pieces.flatMap((piece) => Object.entries(storeOf(piece)))),
})

/** The store whose snapshots have one piece, as those of the specification's machine have. */
export const keyValueStore: StateMachine = keyValueStoreInPieces(Number.MAX_SAFE_INTEGER)
