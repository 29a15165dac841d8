/** What somebody can do to a thing, or why not: the core itself is asked. */
import type { Message } from '../../../src/raft/Message.ts'
import type { Options, ServerId } from '../../../src/raft/Server.ts'
import { leaderOf } from './Look.ts'
import { parseCommand } from '../../../src/sim/scenario/Command.ts'
import { select, type Cluster } from '../../../src/sim/scenario/Stage.ts'
import { configurationOf } from '../../../src/raft/ServerConfiguration.ts'
import { follow, lastOf, type Run } from '../../../src/sim/scenario/Run.ts'

export interface Choice {
  readonly name: string
  /** In the language of scenarios; with a word behind it, where one is asked for. */
  readonly command: string
  readonly asksForWord: boolean
  /** Why it changes nothing; null: it does something. */
  readonly refused: string | null
}

/** Where nothing happens, the story ends with the reason. */
const refusedBecause = (run: Run, command: string): string | null => {
  const next = follow(run, command)
  if (next._tag === 'Left') return next.left
  const { stage, told } = lastOf(next.right)
  return stage.machines === lastOf(run).stage.machines ? (told[0]?.split(': ').at(-1) ?? '') : null
}

/** A placeholder, to ask whether a request would be taken. */
const SOME_WORD = 'x'

const choice = (run: Run, name: string, command: string, asksForWord = false): Choice => ({
  name,
  command,
  asksForWord,
  refused: refusedBecause(run, asksForWord ? `${command} ${SOME_WORD}` : command),
})

/** What there is only under an option. */
const underOptions: readonly (readonly [keyof Options, name: string, verb: string])[] = [
  ['PreVote', 'Miss the leader', 'lapse'],
  ['CheckQuorum', 'Miss the others', 'lapse'],
  ['Compaction', 'Take a snapshot', 'snapshot'],
  ['ReadIndex', 'Read', 'read'],
  ['LeaseRead', 'End the lease', 'expire'],
  ['AsynchronousStorage', 'End a write', 'write'],
]

/** Who leads is asked to have others vote: one server more, or one less. */
const changeOfVoters = (run: Run, id: ServerId): readonly Choice[] => {
  const { stage } = lastOf(run)
  const { JointConsensus, SingleServerChanges } = stage.constants.options
  const leader = leaderOf(stage)
  if (leader === undefined || !(JointConsensus || SingleServerChanges)) return []
  const { voters } = configurationOf(stage.constants, leader)
  const votes = voters.includes(id)
  const others = voters.filter((voter) => voter !== id)
  const command = JointConsensus
    ? `change ${leader.id} to ${(votes ? others : [...voters, id]).join(' ')}`
    : `${votes ? 'remove' : 'add'} ${id} through ${leader.id}`
  return [choice(run, votes ? 'Take its vote' : 'Let it vote', command)]
}

export const choicesOfServer = (run: Run, id: ServerId): readonly Choice[] => {
  const { constants, machines } = lastOf(run).stage
  if (machines[id]?.up !== true)
    return [choice(run, 'Restart', `restart ${id}`), ...changeOfVoters(run, id)]
  const verbs = new Set<string>()
  const more = underOptions.filter(([option, , verb]) => {
    if (!constants.options[option] || verbs.has(verb)) return false
    verbs.add(verb)
    return true
  })
  return [
    choice(run, 'Write', `client ${id}`, true),
    choice(run, 'Time out', `timeout ${id}`),
    choice(run, 'Heartbeat', `heartbeat ${id}`),
    ...more.map(([, name, verb]) => choice(run, name, `${verb} ${id}`)),
    ...changeOfVoters(run, id),
    { name: 'Crash', command: `crash ${id}`, asksForWord: false, refused: null },
  ]
}

/** How a scenario names this message; undefined: it cannot, as long as others like it are around it. */
const nameOf = (stage: Cluster, message: Message): string | undefined => {
  const way = `${message.source} ${message.dest}`
  return ['first', 'last']
    .flatMap((which) => [`${which} ${way}`, `${which} ${way} ${message.type}`])
    .find((name) => {
      const command = parseCommand(`drop ${name}`)
      return (
        command._tag === 'Right' &&
        command.right._tag === 'Drop' &&
        select(stage, command.right.selector)[0] === message
      )
    })
}

export const choicesOfMessage = (run: Run, message: Message): readonly Choice[] => {
  const name = nameOf(lastOf(run).stage, message)
  const refused = name === undefined ? 'one that was sent before it comes first' : null
  const verbs = {
    Deliver: ['deliver', ''],
    // What was to be written after the answer is not.
    'Deliver, and crash': ['deliver', ' crash after sending 1'],
    Lose: ['drop', ''],
    Repeat: ['duplicate', ''],
  } as const
  return Object.entries(verbs).map(([shown, [verb, ending]]) => ({
    name: shown,
    command: `${verb} ${name ?? ''}${ending}`,
    asksForWord: false,
    refused,
  }))
}
