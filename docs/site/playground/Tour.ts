/**
 * A one-minute guided tour for visitors who are new to Raft. The visitor first tries and fails to
 * lose a committed entry, then disables the election restriction (§5.4.1) and succeeds.
 */
import type { ServerId } from '../../../src/raft/Scalars.ts'
import { executeCommands, seek, type Player, playerOf } from './Player.ts'
import { upTo } from '../scenario/Run.ts'
import { runOf } from './Address.ts'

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
  /** Returns the caption to display while the task's commands are playing. */
  readonly progressText: (words: Words) => string
  /** Returns the caption to display after the task's commands have played. */
  readonly outcome: (words: Words) => string
  /** The index of an earlier task. The run is rewound to just before that task. */
  readonly rewindTo?: number
}

/** The safety rule that the tour disables. */
export const TOUR_RULE = 'UpToDate'

const tasks: readonly Task[] = [
  {
    instruction: () => '',
    server: null,
    buttonLabel: '',
    commands: () => ['timeout s1', 'deliver'],
    progressText: () => 's1 times out first and requests votes.',
    outcome: () => 'A majority voted for s1, so it is the leader.',
  },
  {
    instruction: () => 'Write a word to the log.',
    server: 's1',
    buttonLabel: 'Write',
    word: 'hello',
    commands: ([first]) => [`client s1 ${first ?? ''}`, 'exchange s1 s2 s3'],
    progressText: ([first]) =>
      `s1 sends “${first ?? ''}” to all followers. Its messages to s4 and s5 are delayed.`,
    outcome: ([first]) => `“${first ?? ''}” is on three of five servers, so it is committed.`,
  },
  {
    instruction: () => 'Now try to lose it. Crash the leader!',
    server: 's1',
    buttonLabel: 'Crash',
    commands: () => ['crash s1', 'drop s1 *'],
    progressText: () => 's1 is down, and its in-flight messages are lost.',
    outcome: ([first]) => `s4 and s5 never received “${first ?? ''}”.`,
  },
  {
    instruction: () => 'As leader, s5 would overwrite the entry. Make s5 time out.',
    server: 's5',
    buttonLabel: 'Time out',
    commands: () => ['timeout s5', 'deliver'],
    progressText: () => 's5 requests votes.',
    outcome: () =>
      's2 and s3 deny their votes: their logs are more up-to-date. s5 gets only two of five.',
  },
  {
    instruction: () => 'Let s2 try.',
    server: 's2',
    buttonLabel: 'Time out',
    commands: () => ['timeout s2', 'deliver'],
    progressText: () => 's2 requests votes.',
    outcome: ([first]) => `s2 is the leader, and every server now has “${first ?? ''}”.`,
  },
  {
    instruction: () => 'The entry survived because of one rule:',
    server: null,
    buttonLabel: 'Disable this rule',
    rewindTo: 2,
    commands: () => [`strike ${TOUR_RULE}`],
    progressText: () => 'Rewinding to before the crash.',
    outcome: () => 'We are back before the crash, with the rule disabled.',
  },
  {
    instruction: () => 'Crash the leader again.',
    server: 's1',
    buttonLabel: 'Crash',
    commands: () => ['crash s1', 'drop s1 *'],
    progressText: () => 's1 is down, and its in-flight messages are lost.',
    outcome: ([first]) => `As before, s4 and s5 never received “${first ?? ''}”.`,
  },
  {
    instruction: () => 'Let s5 try again.',
    server: 's5',
    buttonLabel: 'Time out',
    commands: () => ['timeout s5', 'deliver'],
    progressText: () => 's5 requests votes.',
    outcome: ([first]) =>
      `This time s5 wins without “${first ?? ''}”, which violates Leader Completeness.`,
  },
  {
    instruction: () => 'Write another word.',
    server: 's5',
    buttonLabel: 'Write',
    word: 'bye',
    commands: ([, second]) => [`client s5 ${second ?? ''}`, 'deliver'],
    progressText: ([, second]) => `s5 sends “${second ?? ''}” to all followers.`,
    outcome: ([first]) => `The followers accept the new entry, which overwrites “${first ?? ''}”.`,
  },
  {
    instruction: () => 'The last copy is on s1. Restart s1.',
    server: 's1',
    buttonLabel: 'Restart',
    commands: () => ['restart s1', 'heartbeat s5', 'deliver'],
    progressText: () => 's1 restarts and hears from the new leader.',
    outcome: ([first]) =>
      `“${first ?? ''}” was committed, but no server has it anymore. You lost it.`,
  },
]

/**
 * Reduces user input to at most 8 characters that are safe in a scenario command. Returns
 * `fallback` if no characters remain.
 */
export const sanitizeWord = (input: string, fallback: string): string => {
  const word = input.replace(/[^\p{L}\p{N}_!?.-]/gu, '').slice(0, 8)
  return word === '' ? fallback : word
}

/** A visitor's progress through the tour. */
export interface Tour {
  readonly player: Player
  readonly words: Words
  /** For each task that has been started, the length of the run before that task. */
  readonly taskStarts: readonly number[]
}

const currentTask = ({ taskStarts }: Tour): Task | undefined => tasks[taskStarts.length - 1]

/** Returns the next task, or undefined if the tour is over. */
export const nextTask = ({ taskStarts }: Tour): Task | undefined => tasks[taskStarts.length]

/**
 * Returns the current caption and the next instruction. The instruction is empty during playback.
 */
export const captionsOf = (
  tour: Tour,
): { readonly outcome: string; readonly instruction: string } => {
  const done = currentTask(tour)
  if (tour.player.isPlaying)
    return { outcome: done?.progressText(tour.words) ?? '', instruction: '' }
  return {
    outcome: done?.outcome(tour.words) ?? '',
    instruction: nextTask(tour)?.instruction(tour.words) ?? '',
  }
}

/** Performs the next task and starts playing it. Returns the tour unchanged if it is over. */
export const performNextTask = (tour: Tour, word = ''): Tour => {
  const task = nextTask(tour)
  if (task === undefined) return tour
  const { player, taskStarts } = tour
  const words = task.word === undefined ? tour.words : [...tour.words, word || task.word]
  const rewindLength = task.rewindTo === undefined ? undefined : taskStarts[task.rewindTo]
  const from = rewindLength === undefined ? player : playerOf(upTo(player.run, rewindLength - 1))
  const next = executeCommands(seek(from, from.run.length), ...task.commands(words))
  if (next._tag === 'Left') throw new Error(`a command in the tour failed: ${next.left}`)
  return { player: next.right, words, taskStarts: [...taskStarts, player.run.length] }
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
