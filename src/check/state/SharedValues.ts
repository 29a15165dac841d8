/**
 * Garbage-collects the values of a compiled specification. All checkers of one cluster share them, because
 * compiling takes longer than checking a short trace. Values are compared by identity, so a checker whose
 * values another one had freed would find a correct line to deviate.
 */
import type { Interner } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'

interface Users {
  /** The roots of the checkers that may resume after another one has run. */
  readonly held: Set<() => readonly Value[]>
  /** The number of values that survived the last collection. */
  survivors: number
}

const usersOf = new WeakMap<Interner, Users>()

/** One checker's use of the shared values. */
export interface SharedValues {
  /** Protects the roots from other checkers, until the returned function is called. */
  readonly hold: () => () => void
  /** Frees the unreachable values, if there are at least `minimum` and their number has doubled. */
  readonly collect: (minimum: number) => void
}

export const shareValues = (interner: Interner, roots: () => readonly Value[]): SharedValues => {
  const users = usersOf.get(interner) ?? { held: new Set(), survivors: 0 }
  usersOf.set(interner, users)
  const { held } = users
  // The survivors of a finished check are garbage, and must not postpone the next collection.
  if (held.size === 0) users.survivors = 0
  return {
    hold: () => {
      held.add(roots)
      return () => void held.delete(roots)
    },
    collect: (minimum) => {
      if (interner.size() < Math.max(minimum, 2 * users.survivors)) return
      interner.sweep([...new Set([roots, ...held])].flatMap((each) => each()))
      users.survivors = interner.size()
    },
  }
}
