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
  /** The error message to display for a rejected command. */
  readonly error: string | null
  /** The command that caused `error`, if any. */
  readonly rejectedCommand: string | null
}

/** Returns the error if it belongs in a place, which is next to the control that caused it. */
export const errorIn = (
  place: 'menu' | 'client' | 'caption',
  { selected, error, rejectedCommand }: ControlState,
): string | null => {
  const origin = rejectedCommand?.startsWith('client ') === true ? 'client' : 'caption'
  return place === (selected === null ? origin : 'menu') ? error : null
}

export interface Controls {
  readonly current: Readonly<ShallowRef<ControlState>>
  /** Replaces the player, for example to seek, pause, or load another run. Clears any error. */
  readonly setPlayer: (player: Player) => void
  readonly select: (target: Selectable | null) => void
  /** Executes a scenario command at the displayed moment, or displays an error and returns false. */
  readonly execute: (command: string) => boolean
  /** Works like `execute`, and then lets the cluster run by itself. */
  readonly executeAndRun: (command: string) => boolean
  readonly showError: (message: string, command: string) => void
}

const CLEARED = { selected: null, error: null, rejectedCommand: null }

const isMessage = (target: Selectable | null): boolean =>
  target !== null && typeof target !== 'string'

interface ControlOptions {
  /** Receives the player before each successful command, once the command has taken effect. */
  readonly onExecuted?: (before: Player) => void
  /** Replaces `advance`, for example to pause at other moments. */
  readonly play?: typeof advance
}

export const useControls = (
  initial: Player,
  { onExecuted, play = advance }: ControlOptions,
): Controls => {
  const current = shallowRef<ControlState>({ player: initial, ...CLEARED })
  const advanceBy = (ms: number): void => {
    // A message would arrive before the user could choose from its menu.
    if (isMessage(current.value.selected)) return
    current.value = { ...current.value, player: play(current.value.player, ms) }
  }
  const start = useClock(() => current.value.player, advanceBy)
  const setPlayer = (player: Player): void => {
    const { selected } = current.value
    current.value = { ...CLEARED, player, selected: isMessage(selected) ? null : selected }
    start()
  }
  const select = (selected: Selectable | null): void => {
    current.value = { ...current.value, ...CLEARED, selected }
  }
  const showError = (error: string, rejectedCommand: string): void => {
    current.value = { ...current.value, error, rejectedCommand }
  }
  const executeThen = (proceed: (player: Player) => Player) => (command: string) => {
    const { player } = current.value
    const next = executeCommands(player, command)
    if (next._tag === 'Left') {
      showError(next.left, command)
      return false
    }
    select(null)
    setPlayer(proceed(next.right))
    onExecuted?.(player)
    return true
  }
  return {
    current,
    setPlayer,
    select,
    showError,
    execute: executeThen((player) => player),
    executeAndRun: (command) => {
      // No menu offers this, so an open one must not receive the error.
      select(null)
      return executeThen(runFreely)(command)
    },
  }
}
