/** Generates runs in which one step appends, writes, commits or applies a batch. Each has a faulty twin. */
import type { ActionName } from '../../../src/raft/Actions.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import {
  accept,
  addCommands,
  commitAll,
  createScriptedCluster,
  elect,
  follow,
  logStep,
  replicate,
  requestOf,
  responseTo,
  type ScriptedCluster,
  SERVERS,
  syncFollower,
} from './BatchCluster.ts'

interface BatchShape {
  /** The options that the shape needs. */
  readonly needs?: readonly string[]
  /** Runs after s1 has been elected. If `isFaulty`, the last line is the first wrong one. */
  readonly script: (cluster: ScriptedCluster, size: number, isFaulty: boolean) => void
}

const TO_S2 = ['s1', 's2'] as const
const TO_S3 = ['s1', 's3'] as const

/** Lets s1 append a batch and send its whole log to s2, except for the last `withheld` entries. */
const propose = (cluster: ScriptedCluster, size: number, withheld = 0) => {
  addCommands(cluster, 's1', size)
  const request = requestOf(cluster, TO_S2, 0, cluster.servers.s1.log.length - withheld)
  logStep(cluster, 's1', 'ClientRequest', { sent: [request] })
  return request
}

/** Lets s1 send s2 its entries after index `before`, except for the last `withheld` ones. */
const send = (cluster: ScriptedCluster, before: number, withheld = 0) => {
  const request = requestOf(cluster, TO_S2, before, cluster.servers.s1.log.length - withheld)
  logStep(cluster, 's1', 'AppendEntries', { sent: [request] })
  return request
}

const heartbeat = (cluster: ScriptedCluster) => send(cluster, cluster.servers.s1.log.length)

/** Replicates the whole log of s1 and commits it. A faulty leader commits one entry more than s2 has. */
const commitLog = (cluster: ScriptedCluster, isFaulty: boolean): void => {
  commitAll(cluster, replicate(cluster, send(cluster, 0, Number(isFaulty))))
  if (!isFaulty) accept(cluster, heartbeat(cluster))
}

const repeated = (name: ActionName, count: number) => Array<ActionName>(count).fill(name)

const openSession = (cluster: ScriptedCluster) => {
  const { log } = cluster.servers.s1
  const clientId = log.push({ term: 1, registration: true })
  logStep(cluster, 's1', 'RegisterClient')
  return (sequenceNum: number) => {
    log.push({ term: 1, value: `v${sequenceNum}`, clientId, sequenceNum })
    return { c: clientId, n: sequenceNum, v: `v${sequenceNum}` }
  }
}

export const GROUP_COMMIT: BatchShape = {
  script: (cluster, size, isFaulty) => {
    commitAll(cluster, replicate(cluster, propose(cluster, size, Number(isFaulty))))
    if (!isFaulty) accept(cluster, heartbeat(cluster))
  },
}

export const MANY_REQUESTS: BatchShape = {
  needs: ['AsynchronousStorage'],
  script: (cluster, size, isFaulty) => {
    for (let k = 1; k <= size; k++) {
      addCommands(cluster, 's1', 1)
      const request = requestOf(cluster, TO_S2, cluster.servers.s2.log.length)
      logStep(cluster, 's1', 'ClientRequest', { sent: [request] })
      const message =
        isFaulty && k === size
          ? responseTo(request, cluster.servers.s2.log.length)
          : replicate(cluster, request)
      if (k < size) logStep(cluster, 's1', 'HandleAppendEntriesResponse', { message })
      else commitAll(cluster, message)
    }
  },
}

export const BATCH_SHAPES: Readonly<Record<string, BatchShape>> = {
  'one step commits a batch': GROUP_COMMIT,
  'one step commits many requests': MANY_REQUESTS,
  'one sync of a follower writes many requests': {
    needs: ['AsynchronousStorage', 'Pipelining', 'ConflictHint'],
    script: (cluster, size, isFaulty) => {
      for (let k = 1; k <= size; k++) {
        addCommands(cluster, 's1', 1)
        const request = requestOf(cluster, TO_S2, cluster.servers.s2.log.length)
        logStep(cluster, 's1', 'ClientRequest', { sent: [request] })
        if (k < size || !isFaulty) accept(cluster, request)
        if (k === size) commitAll(cluster, syncFollower(cluster, request))
      }
    },
  },
  'a follower appends and applies a batch': {
    script: (cluster, size, isFaulty) => {
      commitAll(cluster, replicate(cluster, propose(cluster, size)))
      addCommands(cluster, 's1', 1)
      const request = requestOf(cluster, TO_S3, 0)
      logStep(cluster, 's1', 'ClientRequest', { sent: [request] })
      accept(cluster, request, (s3) => (s3.commitIndex += Number(isFaulty)))
    },
  },
  'a thread applies a batch': {
    script: (cluster, size, isFaulty) => {
      const { s1 } = cluster.servers
      commitAll(cluster, replicate(cluster, propose(cluster, size)), { applies: false })
      addCommands(cluster, 's1', 1)
      logStep(cluster, 's1', 'ClientRequest')
      s1.lastApplied = s1.commitIndex
      if (isFaulty) s1.lastApplied = ++s1.commitIndex
      logStep(cluster, 's1', 'ApplyEntry')
    },
  },
  'a conflict truncates a batch': {
    script: (cluster, size, isFaulty) => {
      const { s2 } = cluster.servers
      replicate(cluster, propose(cluster, size))
      const shared = s2.log.length
      addCommands(cluster, 's1', size)
      logStep(cluster, 's1', 'ClientRequest')
      elect(cluster, 's2', 's3')
      addCommands(cluster, 's2', size)
      const request = requestOf(cluster, ['s2', 's1'], shared)
      logStep(cluster, 's2', 'ClientRequest', { sent: [request] })
      accept(cluster, request, ({ log }) => isFaulty && log.pop())
      if (!isFaulty) commitAll(cluster, syncFollower(cluster, request))
    },
  },
  'a crash loses half of a batch': {
    needs: ['AsynchronousStorage'],
    script: (cluster, size, isFaulty) => {
      const { s1 } = cluster.servers
      replicate(cluster, propose(cluster, size))
      s1.durableIndex = Math.ceil(size / 4) + 1
      logStep(cluster, 's1', 'CompleteWrite')
      s1.log.length = s1.durableIndex = isFaulty ? s1.durableIndex - 1 : Math.ceil(size / 2) + 1
      s1.role = 'Follower'
      logStep(cluster, 's1', 'Restart')
    },
  },
  'a line lists each action of a batch': {
    script: (cluster, size, isFaulty) => {
      const { s1 } = cluster.servers
      addCommands(cluster, 's1', size)
      logStep(cluster, 's1', repeated('ClientRequest', size))
      const message = replicate(cluster, send(cluster, 0, Number(isFaulty)))
      const last = (s1.durableIndex = s1.log.length)
      if (cluster.has('AsynchronousStorage'))
        logStep(cluster, 's1', repeated('CompleteWrite', last))
      s1.commitIndex = s1.lastApplied = last
      const actions = ['HandleAppendEntriesResponse', 'AdvanceCommitIndex'] as const
      logStep(cluster, 's1', [...actions, ...repeated('ApplyEntry', last)], { message })
    },
  },
  'one step applies many session requests': {
    needs: ['ClientSessions'],
    script: (cluster, size, isFaulty) => {
      const request = openSession(cluster)
      for (let n = 1; n <= size; n++) logStep(cluster, 's1', 'SessionRequest', { args: request(n) })
      commitLog(cluster, isFaulty)
    },
  },
  'one step appends many session requests': {
    needs: ['ClientSessions'],
    script: (cluster, size, isFaulty) => {
      const request = openSession(cluster)
      for (let n = 1; n <= size; n++) request(n)
      logStep(cluster, 's1', repeated('SessionRequest', size))
      commitLog(cluster, isFaulty)
    },
  },
  'one step applies a batch and serves many reads': {
    needs: ['ReadIndex'],
    script: (cluster, size, isFaulty) => {
      const { s1 } = cluster.servers
      commitAll(cluster, replicate(cluster, propose(cluster, size)), { applies: false })
      addCommands(cluster, 's1', 1)
      logStep(cluster, 's1', 'ClientRequest')
      const ids = Array.from({ length: size }, (_, k) => `r${k}`)
      const request = requestOf(cluster, TO_S2, s1.commitIndex, s1.commitIndex)
      logStep(cluster, 's1', 'BeginReadRound', { reads: { begun: ids }, sent: [request] })
      const message = accept(cluster, request)
      s1.lastApplied = s1.commitIndex += Number(isFaulty)
      logStep(cluster, 's1', 'HandleAppendEntriesResponse', { message, reads: { served: ids } })
    },
  },
  'a follower catches up after a snapshot': {
    needs: ['Compaction'],
    script: (cluster, size, isFaulty) => {
      const { s1, s3 } = cluster.servers
      commitAll(cluster, replicate(cluster, propose(cluster, size)))
      addCommands(cluster, 's1', size)
      logStep(cluster, 's1', 'ClientRequest')
      const index = (s1.snapshotIndex = s1.lastApplied)
      logStep(cluster, 's1', 'TakeSnapshot')
      const both = { term: 1, lastIncludedIndex: index, offset: 0, done: true }
      const message = {
        type: 'InstallSnapshotRequest',
        source: 's1',
        dest: 's3',
        lastIncludedTerm: 1,
        ...both,
      } as const
      const response = {
        type: 'InstallSnapshotResponse',
        source: 's3',
        dest: 's1',
        ...both,
      } as const
      logStep(cluster, 's1', 'InstallSnapshot', { sent: [message] })
      for (const entry of s1.log.slice(0, index)) follow(cluster, message).log.push(entry)
      s3.shown = s3.snapshotIndex = s3.durableIndex = s3.commitIndex = s3.lastApplied = index
      logStep(cluster, 's3', 'HandleInstallSnapshotRequest', { message, sent: [response] })
      const request = requestOf(cluster, TO_S3, index, s1.log.length - Number(isFaulty))
      logStep(cluster, 's1', 'HandleInstallSnapshotResponse', {
        message: response,
        sent: [request],
      })
      commitAll(cluster, replicate(cluster, request))
    },
  },
  'a batch contains a configuration': {
    needs: ['JointConsensus'],
    script: (cluster, size, isFaulty) => {
      const { s1 } = cluster.servers
      const addBatch = (): void => {
        addCommands(cluster, 's1', size)
        logStep(cluster, 's1', 'ClientRequest')
      }
      const newVoters = ['s1', 's2']
      addBatch()
      s1.log.push({ term: 1, configuration: { voters: SERVERS, newVoters, learners: [] } })
      logStep(cluster, 's1', 'ChangeConfiguration', { args: { newVoters } })
      addBatch()
      const message = replicate(cluster, send(cluster, 0, Number(isFaulty)))
      s1.durableIndex = s1.log.length
      if (cluster.has('AsynchronousStorage')) logStep(cluster, 's1', 'CompleteWrite')
      const last = (s1.commitIndex = s1.lastApplied = s1.log.length)
      s1.log.push({ term: 1, configuration: { voters: newVoters, newVoters: [], learners: [] } })
      logStep(cluster, 's1', 'HandleAppendEntriesResponse', { message })
      if (!isFaulty) commitAll(cluster, replicate(cluster, send(cluster, last)))
    },
  },
}

/** The fields that a trace can omit. */
type UnloggedKey = 'action' | 'sent' | 'logTail' | 'commitIndex' | 'lastApplied' | 'durableIndex'

const without = (line: TraceLine, omitted: readonly string[]): TraceLine => {
  const keep = <A extends object>(fields: A, names: readonly string[]) =>
    Object.fromEntries(Object.entries(fields).filter(([name]) => !names.includes(name))) as A
  // A line that lists its actions keeps the list, and so must keep the entries that it appends.
  if (line.actions !== undefined) return line
  // Only its action or its entry tells a special entry from a command.
  const isSpecial = line.state?.logTail?.entries.some(({ value, clientId }) => !value || clientId)
  const names =
    isSpecial && omitted.includes('action') ? omitted.filter((name) => name !== 'logTail') : omitted
  const rest = keep(line, names.includes('action') ? [...names, 'args'] : names)
  return { ...rest, state: keep(line.state ?? {}, names) }
}

export interface BatchRun {
  readonly shape: BatchShape
  readonly size: number
  readonly options: readonly string[]
  readonly omitted: readonly UnloggedKey[]
  readonly isFaulty: boolean
}

/** Returns the header and the lines of a run. */
export const batchTrace = ({ shape, size, options, omitted, isFaulty }: BatchRun) => {
  const all = [...new Set([...options, ...(shape.needs ?? [])])]
  const cluster = createScriptedCluster(all)
  elect(cluster, 's1', 's2')
  shape.script(cluster, size, isFaulty)
  return {
    header: { format: 'raft-trace', version: 1, servers: SERVERS, options: all },
    lines: cluster.lines.map((line) => without(line, omitted)),
  }
}

/** Returns the contents of a trace file. */
export const batchText = ({
  header,
  lines,
}: {
  header: object
  lines: readonly TraceLine[]
}): string => [header, ...lines].map((line) => `${JSON.stringify(line)}\n`).join('')
