/**
 * A one-minute guided tour for visitors who are new to Raft. The visitor first tries and fails to
 * lose a committed entry, then disables the election restriction (§5.4.1) and succeeds.
 */
import type { ServerId } from '../../../src/raft/Scalars.ts'
import { encodeValue, parseCommand } from '../../../src/sim/scenario/Command.ts'
import { upTo } from '../../../src/sim/scenario/Run.ts'
import { runOf } from './Address.ts'
import { leaderOf } from './Display.ts'
import {
  executeCommands,
  isAtLastStep,
  momentIndexOf,
  momentOf,
  type Player,
  playerOf,
  seek,
} from './Player.ts'

/** The client commands that the visitor has entered, in order. */
type Words = readonly string[]

interface Task {
  /** Returns the text that tells the visitor how to perform this task. */
  readonly instruction: (words: Words) => string
  /** The server that the task's button appears above. A text input is always in the header. */
  readonly server: ServerId | null
  readonly buttonLabel: string
  /** If present, the task asks for a client command and uses this value when the input is empty. */
  readonly word?: string
  readonly commands: (words: Words) => readonly string[]
  /** Returns the caption of the task's steps before the last one. A task of one step has none. */
  readonly progressText?: (words: Words, leader: ServerId | undefined) => string
  /** Returns the caption of the task's last step. */
  readonly outcome: (words: Words) => string
  /** The index of an earlier task. The run is rewound to just before that task. */
  readonly rewindTo?: number
}

/** The safety rule that the tour disables. */
export const TOUR_RULE = 'UpToDate'

const electionText =
  (candidate: ServerId) =>
  (_: Words, leader: ServerId | undefined): string =>
    leader === candidate
      ? `${candidate} has a majority of the votes, and contacts its followers.`
      : `${candidate} has timed out, and requests votes.`

const CRASH_TEXT = 's1 is down. Its delayed messages will never arrive.'

const tasks: readonly Task[] = [
  {
    instruction: () => '',
    server: null,
    buttonLabel: '',
    commands: () => ['timeout s1', 'deliver'],
    progressText: electionText('s1'),
    outcome: () => 'A majority voted for s1, so it is the leader.',
  },
  {
    instruction: () => 'Write a word to the log.',
    server: 's1',
    buttonLabel: 'Write',
    word: 'hello',
    commands: ([first = '']) => [`client s1 ${encodeValue(first)}`, 'exchange s1 s2 s3'],
    progressText: ([first]) =>
      `s1 sends “${first ?? ''}” to all followers. Its messages to s4 and s5 are delayed.`,
    outcome: ([first]) => `“${first ?? ''}” is on three of five servers, so it is committed.`,
  },
  {
    instruction: () => 'Now try to lose it. Crash the leader!',
    server: 's1',
    buttonLabel: 'Crash',
    commands: () => ['crash s1', 'drop s1 *'],
    progressText: () => CRASH_TEXT,
    outcome: ([first]) => `s4 and s5 never received “${first ?? ''}”.`,
  },
  {
    instruction: () => 'As leader, s5 would overwrite the entry. Make s5 time out.',
    server: 's5',
    buttonLabel: 'Time out',
    commands: () => ['timeout s5', 'deliver'],
    progressText: electionText('s5'),
    outcome: () =>
      's2 and s3 deny their votes: their logs are more up-to-date. s5 gets only two of five.',
  },
  {
    instruction: () => 'Let s2 try.',
    server: 's2',
    buttonLabel: 'Time out',
    commands: () => ['timeout s2', 'deliver'],
    progressText: electionText('s2'),
    outcome: ([first]) => `s2 is the leader, and every server now has “${first ?? ''}”.`,
  },
  {
    instruction: () => 'The entry survived because of one rule:',
    server: null,
    buttonLabel: 'Disable this rule',
    rewindTo: 2,
    commands: () => [`strike ${TOUR_RULE}`],
    outcome: () => 'We are back before the crash, with the rule disabled.',
  },
  {
    instruction: () => 'Crash the leader again.',
    server: 's1',
    buttonLabel: 'Crash',
    commands: () => ['crash s1', 'drop s1 *'],
    progressText: () => CRASH_TEXT,
    outcome: ([first]) => `As before, s4 and s5 never received “${first ?? ''}”.`,
  },
  {
    instruction: () => 'Let s5 try again.',
    server: 's5',
    buttonLabel: 'Time out',
    commands: () => ['timeout s5', 'deliver'],
    progressText: electionText('s5'),
    outcome: ([first]) =>
      `This time s5 wins without “${first ?? ''}”, which violates Leader Completeness.`,
  },
  {
    instruction: () => 'Write another word.',
    server: 's5',
    buttonLabel: 'Write',
    word: 'bye',
    commands: ([, second = '']) => [`client s5 ${encodeValue(second)}`, 'deliver'],
    progressText: ([, second]) => `s5 sends “${second ?? ''}” to all followers.`,
    outcome: ([first]) => `The followers accept the new entry, which overwrites “${first ?? ''}”.`,
  },
  {
    instruction: () => 'The last copy is on s1. Restart s1.',
    server: 's1',
    buttonLabel: 'Restart',
    commands: () => ['restart s1', 'heartbeat s5', 'deliver'],
    progressText: () => 's1 is running again, so the new leader can reach it.',
    outcome: ([first]) =>
      `“${first ?? ''}” was committed in term 1, but no server has that entry anymore. You lost it.`,
  },
]

/** A visitor's progress through the tour. */
export interface TourProgress {
  readonly words: Words
  /** For each task that has been started, the index of its first step. */
  readonly taskStarts: readonly number[]
}

export interface Tour extends TourProgress {
  readonly player: Player
}

/** Returns the next task, or undefined if the tour is over. */
export const nextTask = ({ taskStarts }: TourProgress): Task | undefined => tasks[taskStarts.length]

/** Returns true if the tour waits for the visitor to perform the next task. */
export const isWaiting = ({ player }: Tour): boolean => !player.isPlaying && isAtLastStep(player)

/** Returns the index of the task that took a step. A later task may have rewound earlier ones. */
const taskAt = ({ taskStarts }: Tour, step: number): number =>
  taskStarts.findLastIndex((start) => start <= step)

const captionOf = (tour: Tour): string => {
  const { player, words } = tour
  const step = momentIndexOf(player)
  const task = tasks[taskAt(tour, step)]
  if (task === undefined) return 'All five servers start as followers with empty logs.'
  const isDone = isAtLastStep(player) || taskAt(tour, step + 1) !== taskAt(tour, step)
  return isDone || task.progressText === undefined
    ? task.outcome(words)
    : task.progressText(words, leaderOf(momentOf(player).cluster)?.id)
}

const instructionOf = (tour: Tour): string => {
  if (isWaiting(tour)) return nextTask(tour)?.instruction(tour.words) ?? ''
  return tour.player.isPlaying ? '' : 'Press ▶ to continue.'
}

/** Returns the caption of the displayed step, and an instruction, which is empty during playback. */
export const captionsOf = (
  tour: Tour,
): { readonly outcome: string; readonly instruction: string } => ({
  outcome: captionOf(tour),
  instruction: instructionOf(tour),
})

const wordsWith = ({ words }: Tour, task: Task, word: string): Words =>
  task.word === undefined ? words : [...words, word || task.word]

/** Performs the next task and starts playing it. Returns the tour unchanged if it is over. */
export const performNextTask = (tour: Tour, word = ''): Tour => {
  const task = nextTask(tour)
  if (task === undefined) return tour
  const { player, taskStarts } = tour
  const words = wordsWith(tour, task, word)
  const rewound = task.rewindTo === undefined ? undefined : taskStarts[task.rewindTo]
  const start = rewound ?? player.run.length
  const from = seek(playerOf(upTo(player.run, start - 1)), start)
  const next = executeCommands(from, ...task.commands(words))
  if (next._tag === 'Left') throw new Error(`a command in the tour failed: ${next.left}`)
  return { player: next.right, words, taskStarts: [...taskStarts, start] }
}

/** Performs the next task if it begins with a command from a server's menu, or else returns null. */
export const performByCommand = (tour: Tour, command: string): Tour | null => {
  const task = nextTask(tour)
  const parsed = parseCommand(command)
  if (task === undefined || parsed._tag === 'Left' || !isAtLastStep(tour.player)) return null
  const word = parsed.right._tag === 'Client' ? parsed.right.value : ''
  const [expected] = task.commands(wordsWith(tour, task, word))
  return command === expected ? performNextTask(tour, word) : null
}

const fiveServers = (setup: string): Player => {
  const run = runOf(`cluster s1 s2 s3 s4 s5\n${setup}`)
  if (run._tag === 'Left') throw new Error(`the setup of the cluster failed: ${run.left}`)
  return playerOf(run.right)
}

/** Returns the start of free play: a cluster with a leader, empty logs, and all rules enabled. */
export const healthyCluster = (): Player => {
  const player = fiveServers('quietly timeout s1; deliver')
  return seek(player, player.run.length)
}

/** Returns a new tour that is already playing its first task, the initial election. */
export const newTour = (): Tour =>
  performNextTask({ player: fiveServers(''), words: [], taskStarts: [] })

/** Returns the tour with `count` tasks started, or null if it has no such point. */
export const tourAfter = (count: number, words: Words): Tour | null => {
  if (tasks[count - 1] === undefined) return null
  return tasks
    .slice(1, count)
    .reduce((tour) => performNextTask(tour, words[tour.words.length]), newTour())
}
