import { existsSync, readFileSync } from 'node:fs'
import { runOf } from '../../../docs/site/playground/Address.ts'
import { type OpenedLink, openLink } from '../../../docs/site/playground/Link.ts'
import {
  advance,
  executeCommands,
  type Player,
  playerOf,
  seek,
} from '../../../docs/site/playground/Player.ts'

/** Returns a player at the start of a scenario. Throws if the scenario is invalid. */
export const playerFor = (scenario: string): Player => {
  const run = runOf(scenario)
  if (run._tag === 'Left') throw new Error(run.left)
  return playerOf(run.right)
}

export const atEnd = (player: Player): Player => seek(player, player.run.length)

/** Executes commands as a user would. Throws if one fails. */
export const after = (player: Player, ...commands: readonly string[]): Player => {
  const next = executeCommands(player, ...commands)
  if (next._tag === 'Left') throw new Error(next.left)
  return next.right
}

/** Advances playback in frames of 100 ms. */
export const playFor = (player: Player, ms: number): Player =>
  ms <= 0 ? player : playFor(advance(player, 100), ms - 100)

export const load = (name: string): Promise<string | undefined> => {
  const file = name.startsWith('break/')
    ? `docs/site/counterexamples/${name.slice('break/'.length)}.ndjson`
    : `traces/scenarios/${name}.scenario`
  return Promise.resolve(existsSync(file) ? readFileSync(file, 'utf8') : undefined)
}

/** Opens a link's fragment. Rejects if it is damaged. */
export const open = async (fragment: string): Promise<OpenedLink> => {
  const opened = await openLink(fragment, load)
  if (opened._tag === 'Left') throw new Error(opened.left)
  return opened.right
}
