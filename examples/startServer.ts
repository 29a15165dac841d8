/** A host with its own storage: a journal that has one line of JSON per atomic write. */
import * as t from 'io-ts'
import { applyChange, checkpointOf, emptyDisk } from 'raft-conformance'
import type { DiskChange, Message } from 'raft-conformance'
import { advance, nextTickMs, startHost } from 'raft-conformance/host'
import { noTracedReads, noTracedResults, traceReads, traceResults } from 'raft-conformance/host'
import type { HostInput, HostReply, HostSettings, Moment } from 'raft-conformance/host'
import type { TracedReads, TracedResults } from 'raft-conformance/host'
import { restartLine, stepLines } from 'raft-conformance/record'

/**
 * A server's I/O, which must not call back into the server. A file operation is durable when it
 * returns. If one throws, discard the server.
 */
export interface ServerIo {
  /** Returns a file's contents, or an empty string if it does not exist. */
  readonly read: (file: string) => string
  readonly write: (file: string, text: string) => void
  readonly append: (file: string, text: string) => void
  readonly rename: (from: string, to: string) => void
  readonly send: (message: Message) => void
  readonly reply: (reply: HostReply<string>) => void
  /**
   * Adds a line to a trace that begins with the result of `headerWith`. This suits a simulation: a real
   * process can be killed after a write and before its line (docs/reference/storage-contract.md#traces).
   */
  readonly record: (line: object) => void
  readonly now: () => Moment
}

const lineOf = (changes: readonly DiskChange[]): string => `${JSON.stringify(changes)}\n`

/** Returns the stored changes, without a last line that a crash left incomplete. */
const readJournal = (io: ServerIo, codec: t.Type<DiskChange>): readonly DiskChange[] => {
  const lines = io.read('journal').split('\n').slice(0, -1)
  return lines.flatMap((line, k) => {
    const changes: unknown = JSON.parse(line)
    if (t.array(codec).is(changes)) return changes
    throw new Error(`line ${k + 1} of the journal is not a list of changes`)
  })
}

/** Starts a server, for the first time or after a crash. `codec` comes from `diskChangeCodec`. */
export const startServer = (
  settings: HostSettings,
  codec: t.Type<DiskChange>,
  id: string,
  io: ServerIo,
) => {
  const { constants } = settings
  const disk = readJournal(io, codec).reduce(applyChange, emptyDisk(constants))
  let host = startHost<string>(settings, id, disk, io.now())
  let reads: TracedReads<string> = noTracedReads
  let results: TracedResults<string> = noTracedResults
  const queuedWrites: DiskChange[] = []
  let unreportedWrites = 0

  const storeQueuedWrites = (): void => {
    for (const change of queuedWrites.splice(0)) io.append('journal', lineOf([change]))
  }
  const checkpoint = (): void => {
    io.write('journal.new', lineOf(checkpointOf(constants, host.server)))
    io.rename('journal.new', 'journal')
  }
  const persist = (changes: readonly DiskChange[]): void => {
    storeQueuedWrites() // A Persist must not reach the disk before an earlier Write.
    if (changes.some(({ snapshot }) => snapshot !== undefined)) checkpoint()
    else io.append('journal', lineOf(changes))
  }
  const handle = (input: HostInput<string>): void => {
    const outcome = advance(settings, host, input, io.now())
    host = outcome.host
    reads = traceReads(reads, input, outcome.effects)
    results = traceResults(results, input, outcome.effects)
    for (const effect of outcome.effects)
      switch (effect._tag) {
        case 'Persist':
          persist(effect.changes)
          break
        case 'Record':
          for (const line of stepLines(constants, effect.step, reads.marks, results.marks))
            io.record(line)
          break
        case 'Write':
          queuedWrites.push({ log: effect.change })
          unreportedWrites++
          break
        case 'Send':
          io.send(effect.message)
          break
        case 'Reply':
          io.reply(effect)
      }
  }

  checkpoint() // This removes an incomplete line, which would corrupt the next one.
  io.record(restartLine(constants, null, host.server))
  return {
    /** Handles a message or requests. */
    handle,
    /** Performs the tasks that are due. */
    tick: (): void => {
      while (nextTickMs(settings, host) <= io.now().nowMs) handle({ _tag: 'Tick' })
    },
    /** Completes the writes in progress. Call this regularly. */
    sync: (): void => {
      for (; unreportedWrites > 0; unreportedWrites--) {
        storeQueuedWrites()
        handle({ _tag: 'WriteCompleted' })
      }
    },
    state: () => host.server,
  }
}
