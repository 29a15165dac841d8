/** The contestant that runs the host of some build of this project. */
import assert from 'node:assert/strict'
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import * as E from 'fp-ts/lib/Either.js'
import type * as HostModule from '../../../src/host/Host.ts'
import type { FlowControl, HostEffect, HostInput, HostRequest } from '../../../src/host/Host.ts'
import type * as DiskModule from '../../../src/raft/Disk.ts'
import type * as ServerModule from '../../../src/raft/Server.ts'
import {
  type Contestant,
  ELECTION_TIMEOUT_MS,
  HEARTBEAT_MS,
  type StartedSend,
  type StartedWrite,
  type TurnInput,
} from './Contestant.ts'

const SERVERS = ['s1', 's2', 's3']

/** The options that match the configuration of etcd-io/raft, apart from Pipelining. */
const OPTIONS = [
  'AsynchronousStorage',
  'CheckQuorum',
  'ConflictHint',
  'LeaderNoOp',
  'PreVote',
  'ReadIndex',
]

/**
 * Loads the host that is built in the directory `project`. The host uses that build's default tuning
 * with the given limits. It uses Pipelining if `pipelines` is true and the build has that option.
 */
export const hostContestant = async (
  project: string,
  pipelines: boolean,
  limits: Partial<FlowControl> = {},
): Promise<Contestant> => {
  const load = (name: string): Promise<unknown> =>
    import(pathToFileURL(resolve(project, 'build', 'src', `${name}.js`)).href)
  const { advance, defaultTuning, nextTickMs, startHost } = (await load(
    'host/Host',
  )) as typeof HostModule
  const { emptyDisk } = (await load('raft/Disk')) as typeof DiskModule
  const { constantsOf, findUnknownOption } = (await load('raft/Server')) as typeof ServerModule

  const hasPipelining = findUnknownOption(['Pipelining']) === undefined
  const options = pipelines && hasPipelining ? [...OPTIONS, 'Pipelining'] : OPTIONS
  const settings = {
    ...defaultTuning,
    constants: constantsOf(SERVERS, { options }),
    electionTimeoutMs: { least: ELECTION_TIMEOUT_MS, most: 2 * ELECTION_TIMEOUT_MS },
    heartbeatMs: HEARTBEAT_MS,
    maxLogBytes: Infinity, // Neither contestant compacts its log.
    flowControl: { ...defaultTuning.flowControl, ...limits },
  }

  return (commandBytes) => {
    const command: HostRequest = { _tag: 'ClientRequest', value: 'x'.repeat(commandBytes) }
    let nowMs = 0
    // Server 0 has the shortest election timeout.
    const moment = (server: number) => ({ nowMs, random: server / SERVERS.length })
    const hosts = SERVERS.map((id, server) =>
      startHost<null>(settings, id, emptyDisk(settings.constants), moment(server)),
    )
    const host = (server: number) => hosts[server] ?? assert.fail(`no server ${server}`)
    const sends: StartedSend[] = []
    const writes: StartedWrite[] = []
    let hasServedRead = false

    /** The input that completes each send and write, by id. */
    const completions: (readonly [server: number, input: HostInput<null>])[] = []
    const register = (server: number, input: HostInput<null>): number =>
      completions.push([server, input]) - 1

    const perform = (server: number, effect: HostEffect<null>): void => {
      switch (effect._tag) {
        case 'Send': {
          const { message } = effect
          const to = SERVERS.indexOf(message.dest)
          const entries = 'entries' in message ? message.entries.length : 0
          sends.push({ id: register(to, { _tag: 'Receive', message }), from: server, to, entries })
          break
        }
        case 'Write':
          writes.push({ id: register(server, { _tag: 'WriteCompleted' }), server })
          break
        case 'Persist':
          assert(
            effect.changes.every(({ log }) => log === undefined),
            'the host wrote entries with Persist, for which the benchmark charges no time',
          )
          break
        case 'Reply':
          hasServedRead ||= E.isRight(effect.result) && effect.result.right._tag === 'Read'
          break
        case 'Record':
          break
      }
    }

    const handle = (server: number, input: HostInput<null>): void => {
      const outcome = advance(settings, host(server), input, moment(server))
      hosts[server] = outcome.host
      for (const effect of outcome.effects) perform(server, effect)
    }

    const submit = (requests: readonly HostRequest[]): void =>
      handle(0, { _tag: 'Submit', submissions: requests.map((request) => ({ id: null, request })) })

    // The inputs have the same order as in the Node runtime.
    const turn = (input: TurnInput) => {
      nowMs = input.nowMs
      for (const id of input.completed) handle(...(completions[id] ?? assert.fail(`no id ${id}`)))
      if (input.proposals > 0) submit(Array<HostRequest>(input.proposals).fill(command))
      if (input.startsRead) submit([{ _tag: 'Read' }])
      for (const server of hosts.keys())
        while (nextTickMs(settings, host(server)) <= nowMs) handle(server, { _tag: 'Tick' })
      return Promise.resolve({
        sends: sends.splice(0),
        writes: writes.splice(0),
        // The first entry is the leader's no-op.
        applied: hosts.map(({ server }) => Math.max(0, server.lastApplied - 1)),
        hasServedRead,
        isLeader: host(0).server.role._tag === 'Leader',
      })
    }
    return { turn, stop: () => undefined }
  }
}
