/** What somebody who plays holds, and can do: the same in the playground and in the page of a section. */
import { type ShallowRef, shallowRef } from 'vue'
import type { ServerId } from '../../../../src/raft/Server.ts'
import type { Flight } from '../Film.ts'
import { act, type Player } from '../Player.ts'
import { useClock } from './useClock.ts'

/** What somebody has laid the finger on. */
export type Thing = ServerId | Flight

export interface Held {
  readonly player: Player
  readonly chosen: Thing | null
  /** What could not be done, and why. */
  readonly refused: string | null
  /** The command that was refused. */
  readonly asked: string | null
}

export interface Hands {
  readonly held: Readonly<ShallowRef<Held>>
  /** Another time, another pace, or another run. */
  readonly look: (player: Player) => void
  readonly choose: (thing: Thing | null) => void
  /** Does what a command says. */
  readonly take: (command: string) => void
  readonly refuse: (why: string, command: string | null) => void
}

const nothing = { chosen: null, refused: null, asked: null }

/** @param onTaken gets the player as it was before a command was done, and after */
export const useHands = (
  first: Player,
  onTaken: (before: Player, after: Player) => void = () => undefined,
): Hands => {
  const held = shallowRef<Held>({ player: first, ...nothing })
  const show = (player: Player): void => {
    held.value = { ...held.value, player }
  }
  const start = useClock(() => held.value.player, show)
  const look = (player: Player): void => {
    held.value = { ...held.value, player, refused: null, asked: null }
    start()
  }
  const choose = (chosen: Thing | null): void => {
    held.value = { ...held.value, ...nothing, chosen }
  }
  const refuse = (refused: string, asked: string | null): void => {
    held.value = { ...held.value, refused, asked }
  }
  return {
    ...{ held, look, choose, refuse },
    take: (command) => {
      const { player } = held.value
      const next = act(player, command)
      if (next._tag === 'Left') {
        refuse(next.left, command)
        return
      }
      choose(null)
      onTaken(player, next.right)
      look(next.right)
    },
  }
}
