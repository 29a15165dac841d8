/**
 * An undo log for backtracking. The checker declares its mutable state as read-only and changes it
 * only through this log, so a rollback cannot miss a field. Changes are recorded only while a mark
 * is held.
 */

export interface UndoMark {
  /** The number of changes that were recorded before the mark. */
  readonly position: number
}

export interface UndoLog {
  /** Sets a key of a map, or deletes the key if `value` is undefined. */
  readonly set: <K, V>(map: ReadonlyMap<K, V>, key: K, value: V | undefined) => void
  readonly add: <A>(set: ReadonlySet<A>, item: A) => void
  readonly assign: <O, K extends keyof O>(object: O, key: K, value: O[K]) => void
  /** Records how to undo a change that the caller has made by other means. */
  readonly record: (undo: () => void) => void
  readonly mark: () => UndoMark
  /** Undoes all changes since `mark`. The mark stays valid, but later marks must be released. */
  readonly rollBack: (mark: UndoMark) => void
  /** Gives up a mark, so that the changes that only it needs can be forgotten. */
  readonly release: (mark: UndoMark) => void
}

const write = <K, V>(map: ReadonlyMap<K, V>, key: K, value: V | undefined): void => {
  if (value === undefined) (map as Map<K, V>).delete(key)
  else (map as Map<K, V>).set(key, value)
}

export const createUndoLog = (): UndoLog => {
  const undos: (() => void)[] = []
  /** The marks that are held, oldest first. */
  const marks = new Set<UndoMark>()
  let forgotten = 0
  const record = (undo: () => void): void => {
    if (marks.size > 0) undos.push(undo)
  }
  return {
    record,
    set: (map, key, value) => {
      if (marks.size > 0) {
        const before = map.get(key)
        undos.push(() => write(map, key, before))
      }
      write(map, key, value)
    },
    add: <A>(set: ReadonlySet<A>, item: A) => {
      if (set.has(item)) return
      const mutable = (set as Set<A>).add(item)
      record(() => void mutable.delete(item))
    },
    assign: (object, key, value) => {
      const before = object[key]
      if (marks.size > 0) undos.push(() => void (object[key] = before))
      object[key] = value
    },
    mark: () => {
      const mark = { position: forgotten + undos.length }
      marks.add(mark)
      return mark
    },
    rollBack: ({ position }) => {
      for (const undo of undos.splice(position - forgotten).reverse()) undo()
    },
    release: (mark) => {
      marks.delete(mark)
      const [oldest] = marks
      forgotten += undos.splice(0, (oldest?.position ?? Infinity) - forgotten).length
    },
  }
}
