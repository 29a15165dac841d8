/**
 * The first minute: somebody who knows nothing of Raft tries to lose an entry, and cannot; then a
 * line of the rules is struck out, and can.
 */
import type { ServerId } from '../../../src/raft/Server.ts'
import { act, at, type Player, playerOf } from './Player.ts'
import { upTo } from '../../../src/sim/scenario/Run.ts'
import { runOf } from './Address.ts'

/** The words that were written, in their order. */
type Words = readonly string[]

interface Task {
  /** What there is to do; the control itself stands on the server. */
  readonly asks: (words: Words) => string
  readonly on: ServerId | null
  readonly control: string
  /** A word is to be written, this one unless somebody has a better one. */
  readonly word?: string
  readonly commands: (words: Words) => readonly string[]
  /** What is to be seen meanwhile. */
  readonly tells: (words: Words) => string
  /** What has come of it. */
  readonly told: (words: Words) => string
  /** It goes back to before another task, by its number. */
  readonly backTo?: number
}

/** The line that is struck out. */
export const STRUCK = 'UpToDate'

const tasks: readonly Task[] = [
  {
    asks: () => '',
    on: null,
    control: '',
    commands: () => ['timeout s1', 'deliver'],
    tells: () => 'Nobody leads yet. s1 is the first to lose patience, and asks for votes.',
    told: () => 'Most of them voted for s1: it leads.',
  },
  {
    asks: () => 'Write a word into its log.',
    on: 's1',
    control: 'Write',
    word: 'hello',
    commands: ([first]) => [`client s1 ${first ?? ''}`, 'exchange s1 s2 s3'],
    tells: ([first]) => `s1 sends “${first ?? ''}” to everybody. s4 and s5 are slow today.`,
    told: ([first]) =>
      `Three of five have “${first ?? ''}”: it is committed, and its box turns solid.`,
  },
  {
    asks: () => 'Now lose it. Crash the leader!',
    on: 's1',
    control: 'Crash',
    commands: () => ['crash s1', 'drop s1 *'],
    tells: () => 's1 is down, and its last messages are lost.',
    told: ([first]) => `s4 and s5 never heard of “${first ?? ''}”.`,
  },
  {
    asks: () => 'If s5 led, it would overwrite it. Let its patience run out.',
    on: 's5',
    control: 'Time out',
    commands: () => ['timeout s5', 'deliver'],
    tells: () => 's5 asks for votes.',
    told: () => 's2 and s3 refuse: their logs are newer. Two votes of five are too few.',
  },
  {
    asks: () => 'Let s2 try.',
    on: 's2',
    control: 'Time out',
    commands: () => ['timeout s2', 'deliver'],
    tells: () => 's2 asks for votes.',
    told: ([first]) => `s2 leads, and everybody has “${first ?? ''}” now.`,
  },
  {
    asks: () => 'It survived, because of one line:',
    on: null,
    control: 'Strike it out',
    backTo: 2,
    commands: () => [`strike ${STRUCK}`],
    tells: () => 'Back to before the crash.',
    told: () => 'We are back before the crash, and that line is gone.',
  },
  {
    asks: () => 'Once more: crash the leader.',
    on: 's1',
    control: 'Crash',
    commands: () => ['crash s1', 'drop s1 *'],
    tells: () => 's1 is down, and its last messages are lost.',
    told: ([first]) => `s4 and s5 never heard of “${first ?? ''}”, as before.`,
  },
  {
    asks: () => 'Let s5 try again.',
    on: 's5',
    control: 'Time out',
    commands: () => ['timeout s5', 'deliver'],
    tells: () => 's5 asks for votes.',
    told: ([first]) =>
      `Now s2 and s3 vote for it: s5 leads without “${first ?? ''}”, and a lamp turns red.`,
  },
  {
    asks: () => 'Write another word.',
    on: 's5',
    control: 'Write',
    word: 'bye',
    commands: ([, second]) => [`client s5 ${second ?? ''}`, 'deliver'],
    tells: ([, second]) => `s5 sends “${second ?? ''}” to everybody.`,
    told: ([first]) => `They obey their leader: “${first ?? ''}” is overwritten.`,
  },
  {
    asks: () => 'One copy is left, on s1. Restart it.',
    on: 's1',
    control: 'Restart',
    commands: () => ['restart s1', 'heartbeat s5', 'deliver'],
    tells: () => 's1 is back, and hears from its new leader.',
    told: ([first]) => `“${first ?? ''}” was committed, and nobody has it any more. You lost it.`,
  },
]

/** A word that the language of scenarios has no other use for. */
export const wordOf = (typed: string, instead: string): string => {
  const word = typed.replace(/[^\p{L}\p{N}_!?.-]/gu, '').slice(0, 8)
  return word === '' ? instead : word
}

/** How far somebody has come. */
export interface Tour {
  readonly player: Player
  readonly words: Words
  /** How long the run was before each task that is done. */
  readonly begins: readonly number[]
}

const lastDone = ({ begins }: Tour): Task | undefined => tasks[begins.length - 1]

/** What there is to do next; undefined: nothing, the tour is over. */
export const nextTask = ({ begins }: Tour): Task | undefined => tasks[begins.length]

/** What is said now: of what is to be seen, or of what has come of it. */
export const saying = (tour: Tour): { readonly told: string; readonly asked: string } => {
  const done = lastDone(tour)
  if (tour.player.isPlaying) return { told: done?.tells(tour.words) ?? '', asked: '' }
  return {
    told: done?.told(tour.words) ?? '',
    asked: nextTask(tour)?.asks(tour.words) ?? '',
  }
}

/** Does the next task. */
export const goOn = (tour: Tour, word = ''): Tour => {
  const task = nextTask(tour)
  if (task === undefined) return tour
  const { player, begins } = tour
  const words = task.word === undefined ? tour.words : [...tour.words, word || task.word]
  const back = task.backTo === undefined ? undefined : begins[task.backTo]
  const from = back === undefined ? player : playerOf(upTo(player.run, back - 1))
  const next = act(at(from, from.run.length), ...task.commands(words))
  if (next._tag === 'Left') throw new Error(`the tour is broken: ${next.left}`)
  return { player: next.right, words, begins: [...begins, player.run.length] }
}

/** It begins with an election, which nobody has to ask for. */
export const newTour = (): Tour => {
  const run = runOf('cluster s1 s2 s3 s4 s5')
  if (run._tag === 'Left') throw new Error(`the tour is broken: ${run.left}`)
  return goOn({ player: playerOf(run.right), words: [], begins: [] })
}
