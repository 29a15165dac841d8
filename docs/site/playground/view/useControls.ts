/** The interaction state and handlers that the playground and the embedded exercises share. */
import { type ShallowRef, shallowRef } from 'vue'
import type { ServerId } from '../../../../src/raft/Scalars.ts'
import type { Flight } from '../Timeline.ts'
import { advance, executeCommands, type Player, runFreely } from '../Player.ts'
import { useClock } from './useClock.ts'

/** A server or an in-flight message that the user can select. */
export type Selectable = ServerId | Flight

export interface ControlState {
  readonly player: Player
  readonly selected: Selectable | null
  /** The error message to display for a rejected command or an invalid URL. */
  readonly error: string | null
  /** The command that caused `error`, if any. */
  readonly rejectedCommand: string | null
}

export interface Controls {
  readonly current: Readonly<ShallowRef<ControlState>>
  /** Replaces the player, for example to seek, pause, or load another run. Clears any error. */
  readonly setPlayer: (player: Player) => void
  readonly select: (target: Selectable | null) => void
  /** Executes a scenario command, or displays an error if the command fails. */
  readonly execute: (command: string) => void
  /** Executes a scenario command at the displayed moment, and lets the cluster run by itself. */
  readonly executeAndRun: (command: string) => void
  readonly showError: (message: string, command: string | null) => void
}

const CLEARED = { selected: null, error: null, rejectedCommand: null }

interface ControlOptions {
  /** Receives the player before and after each successful command. */
  readonly onExecuted?: (before: Player, after: Player) => void
  /** Replaces `advance`, for example to pause at other moments. */
  readonly play?: typeof advance
}

export const useControls = (
  initial: Player,
  { onExecuted, play = advance }: ControlOptions,
): Controls => {
  const current = shallowRef<ControlState>({ player: initial, ...CLEARED })
  const advanceBy = (ms: number): void => {
    current.value = { ...current.value, player: play(current.value.player, ms) }
  }
  const start = useClock(() => current.value.player, advanceBy)
  const setPlayer = (player: Player): void => {
    current.value = { ...current.value, player, error: null, rejectedCommand: null }
    start()
  }
  const select = (selected: Selectable | null): void => {
    current.value = { ...current.value, ...CLEARED, selected }
  }
  const showError = (error: string, rejectedCommand: string | null): void => {
    current.value = { ...current.value, error, rejectedCommand }
  }
  const executeFrom = (prepare: (player: Player) => Player) => (command: string) => {
    const { player } = current.value
    const next = executeCommands(prepare(player), command)
    if (next._tag === 'Left') {
      showError(next.left, command)
      return
    }
    select(null)
    onExecuted?.(player, next.right)
    setPlayer(next.right)
  }
  return {
    current,
    setPlayer,
    select,
    showError,
    execute: executeFrom((player) => player),
    executeAndRun: executeFrom(runFreely),
  }
}
