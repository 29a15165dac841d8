/** A server that replicates a table, and takes requests from its parent process. */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import * as E from 'fp-ts/lib/Either.js'
import type * as Runtime from '../../../src/node/Node.ts'
import { serveParent } from '../ServerProcess.ts'
import { type SnapshotPhase, watchPhases } from './Phases.ts'
import { tableMachine, writeCommand, writesIn } from './Table.ts'

/** The point at which a server kills the processes `otherPids`, and then itself. */
export interface KillPoint {
  readonly phase: SnapshotPhase
  readonly isInstallation: boolean
  readonly otherPids: readonly number[]
}

export interface TableSettings {
  /** The built checkout whose runtime the server uses. */
  readonly checkout: string
  readonly overrides?: {
    readonly electionTimeoutMs: number
    readonly snapshotEvery: number
    readonly maxBytesInFlight: number
    readonly trace: string
  }
  /** Must be true for a kill point to take effect. */
  readonly watchesPhases?: boolean
}

export interface TableArguments extends TableSettings {
  readonly identity: Runtime.ServerIdentity
  readonly storage: string
  readonly killPoint: KillPoint | undefined
}

export type TableRequest =
  | { readonly _tag: 'Resize'; readonly pages: number }
  | { readonly _tag: 'Write'; readonly write: number }
  | { readonly _tag: 'Saturate'; readonly writes: number; readonly clients: number }
  | { readonly _tag: 'SetVoters'; readonly voters: readonly string[] }
  | { readonly _tag: 'SetKillPoint'; readonly killPoint: KillPoint }
  | { readonly _tag: 'BackUp'; readonly file: string }
  | { readonly _tag: 'TransferLeadership'; readonly to: string }
  | { readonly _tag: 'ListWrites' | 'Status' }

export interface TableStatus {
  readonly term: number
  readonly lastLogIndex: number
  readonly lastApplied: number
  readonly snapshotIndex: number
  readonly peakMemoryBytes: number
}

const args = JSON.parse(process.argv[2] ?? '') as TableArguments
const { identity, storage } = args
let { killPoint } = args

const onPhase = (phase: SnapshotPhase, isInstallation: boolean): void => {
  if (killPoint?.phase !== phase || killPoint.isInstallation !== isInstallation) return
  for (const pid of [...killPoint.otherPids, process.pid]) process.kill(pid, 'SIGKILL')
}

const entryPoint = pathToFileURL(resolve(args.checkout, 'build/src/node/Node.js'))
const { createJournal, saveBackup, startNode } = (await import(entryPoint.href)) as typeof Runtime
if (!existsSync(storage)) createJournal(storage, identity)
const machine = tableMachine(args.watchesPhases === true ? watchPhases(onPhase) : undefined)
const node = await startNode({ id: identity.id, machine, storage, trace: '', ...args.overrides })

/** Runs the clients in this process, so that messages to the parent do not limit the throughput. */
const saturate = async (writes: number, clients: number): Runtime.NodeResult<unknown> => {
  let started = 0
  const runClient = async (): Runtime.NodeResult<null> => {
    while (started < writes) {
      const result = await node.propose(writeCommand(started++))
      if (E.isLeft(result)) return result
    }
    return E.right(null)
  }
  return E.sequenceArray(await Promise.all(Array.from({ length: clients }, runClient)))
}

const backUp = async (file: string): Runtime.NodeResult<null> => {
  const backup = await node.backup()
  if (E.isLeft(backup)) return backup
  await saveBackup(file, backup.right)
  return E.right(null)
}

const status = async (): Promise<TableStatus> => {
  const { term, lastLogIndex, server } = await node.status()
  return {
    term,
    lastLogIndex,
    lastApplied: server.lastApplied,
    snapshotIndex: server.snapshot.lastIncludedIndex,
    peakMemoryBytes: process.resourceUsage().maxRSS * 1024,
  }
}

serveParent(async (request: TableRequest) => {
  switch (request._tag) {
    case 'Resize':
      return node.propose({ pages: request.pages })
    case 'Write':
      return node.propose(writeCommand(request.write))
    case 'Saturate':
      return saturate(request.writes, request.clients)
    case 'SetVoters':
      return node.changeMembership({ voters: request.voters })
    case 'BackUp':
      return backUp(request.file)
    case 'TransferLeadership':
      return node.transferLeadership(request.to)
    case 'SetKillPoint':
      killPoint = request.killPoint
      return E.right(null)
    case 'ListWrites':
      return E.right(writesIn((await node.status()).state))
    case 'Status':
      return E.right(await status())
  }
})
