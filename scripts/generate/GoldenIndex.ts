/** Writes the tables in the index of the golden traces. */
import { shellQuote } from '../../src/cli/shellQuote.ts'
import { argumentsOf, EXAMPLE_TRACES, SITUATION_TRACES } from './GoldenTraces.ts'

const code = (text: string): string => `\`${text}\``

const table = (header: readonly string[], rows: readonly (readonly string[])[]): string =>
  [
    '',
    ...[header, header.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`),
    '',
  ].join('\n')

/** Quotes an argument. A formula with primes is easier to read in double quotes, if those are safe. */
const quote = (argument: string): string =>
  argument.includes("'") && !/["$`!]|\\\\|\\$/.test(argument)
    ? `"${argument}"`
    : shellQuote(argument)

/** Returns the table of the simplest golden traces and their commands. */
export const goalExamples = (): string =>
  table(
    ['Trace', 'Scenario', 'Command'],
    Object.entries(EXAMPLE_TRACES).map(([name, trace]) => [
      name,
      trace.shows,
      code(`npx raft-conformance generate ${argumentsOf(trace).map(quote).join(' ')}`),
    ]),
  )

/** Returns the table of the other golden traces, whose commands are too long to show. */
export const situationTraces = (): string =>
  table(
    ['Trace', 'Scenario'],
    Object.entries(SITUATION_TRACES)
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, { shows }]) => [name, shows]),
  )
