/**
 * Writes checkpoints, and rebuilds a disk from stored changes. Disk.ts trusts its changes, because they
 * come straight from the rules. These changes come from a host's storage, so they are checked.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import type { ValidationError } from 'io-ts'
import { anyDiskChangeCodec } from './Codecs.ts'
import type { Constants } from './Constants.ts'
import { applyChange as applyUnchecked } from './Disk.ts'
import type { DiskChange } from './Effect.ts'
import { invariantViolated } from './Invariant.ts'
import { termAt, toEntries } from './Log.ts'
import type { Disk } from './Server.ts'

/** Returns the reason that a part of a change cannot follow `disk`, if there is one. */
type Check = (disk: Disk, change: DiskChange) => string | undefined

const checkVote: Check = (disk, { currentTerm = disk.currentTerm, votedFor = disk.votedFor }) => {
  if (currentTerm < disk.currentTerm)
    return `lowers currentTerm from ${disk.currentTerm} to ${currentTerm}`
  if (currentTerm === disk.currentTerm && disk.votedFor !== null && votedFor !== disk.votedFor)
    return `replaces the vote for ${disk.votedFor} in term ${currentTerm}`
  return undefined
}

const checkSnapshot: Check = (disk, { snapshot }) => {
  if (snapshot === undefined) return undefined
  const { lastIncludedIndex: index, lastIncludedTerm: term } = snapshot
  const found = `has a snapshot through index ${index} and term ${term}`
  if (index < disk.snapshot.lastIncludedIndex)
    return `${found}, but the stored snapshot reaches index ${disk.snapshot.lastIncludedIndex}`
  const [least, most] =
    index <= disk.commitIndex
      ? [termAt(disk.log, index), termAt(disk.log, index)]
      : [Math.max(1, termAt(disk.log, disk.commitIndex)), disk.currentTerm]
  if (term < least) return `${found}, but that term must be at least ${least}`
  return term > most ? `${found}, but that term must be at most ${most}` : undefined
}

const checkLog: Check = (disk, { log }) => {
  if (log === undefined) return undefined
  const found = `continues the log after index ${log.keep}`
  if (log.keep > disk.log.length) return `${found}, but the log ends at index ${disk.log.length}`
  if (log.keep < disk.snapshot.lastIncludedIndex)
    return `${found}, but the snapshot reaches index ${disk.snapshot.lastIncludedIndex}`
  if (log.keep < disk.commitIndex) return `${found}, but commitIndex is ${disk.commitIndex}`
  const first = Math.max(1, termAt(disk.log, log.keep))
  for (const [k, { term }] of log.append.entries()) {
    const least = log.append[k - 1]?.term ?? first
    if (term >= least && term <= disk.currentTerm) continue
    const bound = term < least ? `at least ${least}` : `at most currentTerm, ${disk.currentTerm}`
    return `has an entry of term ${term} at index ${log.keep + k + 1}, but that term must be ${bound}`
  }
  return undefined
}

const checkApplied: Check = (disk, change) => {
  const { commitIndex = disk.commitIndex, lastApplied = disk.lastApplied } = change
  if (commitIndex < disk.commitIndex || commitIndex > disk.log.length)
    return `has commitIndex ${commitIndex}, expected ${disk.commitIndex} to ${disk.log.length}`
  if (lastApplied < disk.lastApplied || lastApplied > commitIndex)
    return `has lastApplied ${lastApplied}, expected ${disk.lastApplied} to ${commitIndex}`
  if ((change.lastApplied === undefined) !== (change.machine === undefined))
    return 'has only one of lastApplied and machine, which must be stored together'
  return undefined
}

/**
 * Returns the disk after a decoded change. A Left says why the change cannot follow the disk, in words
 * that continue "the change".
 */
export const replayChange = (disk: Disk, change: DiskChange): E.Either<string, Disk> => {
  const applyFields =
    (check: Check, fields: readonly (keyof DiskChange)[]) =>
    (before: Disk): E.Either<string, Disk> => {
      const problem = check(before, change)
      if (problem !== undefined) return E.left(problem)
      if (fields.every((field) => change[field] === undefined)) return E.right(before)
      const part = Object.fromEntries(fields.map((field) => [field, change[field]]))
      return E.right(applyUnchecked(before, part))
    }
  return pipe(
    disk,
    applyFields(checkVote, ['currentTerm', 'votedFor']),
    E.flatMap(applyFields(checkSnapshot, ['snapshot'])),
    E.flatMap(applyFields(checkLog, ['log'])),
    E.flatMap(applyFields(checkApplied, ['commitIndex', 'lastApplied', 'machine'])),
  )
}

const describeError = ({ context }: ValidationError): string => {
  const path = context.map(({ key }) => key).join('.')
  return `change${path} should be ${String(context.map(({ type }) => type.name).at(-1))}`
}

/**
 * Returns the disk after one stored change. To rebuild a disk, apply all stored changes to `emptyDisk`
 * in order. If a change has both `snapshot` and `log`, the snapshot takes effect first. A snapshot also
 * raises commitIndex and lastApplied to its last index.
 *
 * @throws Error if the change is malformed, or if no server could have stored it after `disk`. For
 *   example, it lowers the term, has an older snapshot, or continues the log inside the snapshot or
 *   beyond its end. The host has then violated the storage contract.
 */
export const applyChange = (disk: Disk, change: DiskChange): Disk =>
  pipe(
    anyDiskChangeCodec.decode(change),
    E.mapLeft((errors) => `is malformed: ${errors.slice(0, 1).map(describeError).join()}`),
    E.flatMap((decoded) => replayChange(disk, decoded)),
    E.getOrElseW((problem) =>
      invariantViolated(
        `a stored change ${problem}. Check that the host stores every change intact and in order ` +
          '(docs/reference/storage-contract.md).',
      ),
    ),
  )

/**
 * Returns the changes that recreate a server's persistent state on an empty disk, including the entries
 * of its writes in progress. To shorten a journal, atomically replace its contents with these changes,
 * after all writes that led to `server` and before any later one.
 */
export const checkpointOf = ({ options }: Constants, server: Disk): readonly DiskChange[] => {
  const { currentTerm, votedFor, snapshot, log, commitIndex, lastApplied, machine } = server
  return [
    { currentTerm, votedFor, ...(snapshot.lastIncludedIndex > 0 && { snapshot }) },
    { log: { keep: snapshot.lastIncludedIndex, append: toEntries(log) } },
    ...(options.ConfigurationAppliedLate ? [{ commitIndex, lastApplied, machine }] : []),
  ]
}
