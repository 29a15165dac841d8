/**
 * Adds the clients' view to the adversary's lines: arrivals, values, and the effects of commands. The state
 * machine is a store with two keys. A command's response is its index, so no two are equal.
 */
import type { SafetyRule } from '../../../src/safety/Rules.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import type { TrueResults } from './Results.ts'
import type { TrueServer } from './World.ts'

/** The rules that only these fields can show to be broken. The oracle does not know them. */
export const CLIENT_RULES = [
  'ExecutedAtMostOnce',
  'ResponseMatchesEntry',
  'ReadMatchesState',
  'AnsweredAtMostOnce',
] as const

export type OracleRule = Exclude<SafetyRule, (typeof CLIENT_RULES)[number]>

const keyOf = (name: string): string => `k${name.charCodeAt(name.length - 1) % 2}`

const commandsOf = ({ applied }: TrueServer) =>
  applied.flatMap(({ value }, k) => (value ? { command: value, index: k + 1 } : []))

/** Returns the line of a step with the clients' view of it. */
export const withClients = (
  line: TraceLine,
  server: TrueServer,
  before: TrueServer,
  served: readonly string[],
  { succeeded, forwarded }: TrueResults,
): TraceLine => {
  const commands = commandsOf(server)
  const valueOf = (key: string) =>
    commands.findLast(({ command }) => keyOf(command) === key)?.index ?? null
  const applied = commands
    .filter(({ index }) => index > before.applied.length)
    .map(({ command, index }) => ({ index, response: index, writes: { [keyOf(command)]: index } }))
  const arrived = [line.args?.v, ...forwarded.map(({ entry }) => entry.value)].filter(
    (command) => typeof command === 'string',
  )
  const results = {
    ...line.results,
    ...(arrived.length > 0 && { arrived }),
    ...(line.results && {
      succeeded: succeeded.map(({ entry, index }) => ({
        command: entry.value ?? '',
        value: index,
      })),
    }),
  }
  const values = line.reads?.served?.map((id) =>
    typeof id === 'string' && served.includes(id)
      ? { id, key: keyOf(id), value: valueOf(keyOf(id)) }
      : id,
  )
  return {
    ...line,
    executed: commands.at(-1)?.command ?? null,
    ...(applied.length > 0 && { applied }),
    ...(Object.keys(results).length > 0 && { results }),
    ...(values && { reads: { ...line.reads, served: values } }),
  }
}
