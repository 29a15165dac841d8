/** Writes the tables that help a reader to write goals for `generate`. */
import { shellQuote } from '../../src/cli/shellQuote.ts'
import { type ActionName, actions } from '../../src/raft/Actions.ts'
import { ACTIONS } from '../../src/trace/RaftTrace.ts'
import { messageFields } from '../../src/trace/Variables.ts'
import { argumentsOf, EXAMPLE_TRACES, SITUATION_TRACES } from '../generate/GoldenTraces.ts'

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

const optionsOf = (name: ActionName): string => actions[name].requires?.join(' or ') ?? 'None'

const signatureOf = (name: ActionName): string =>
  code(`${name}(${actions[name].parameters.join(', ')})`)

/** Returns a table of the actions by option, and a table of the fields of the messages that they handle. */
export const goalActions = (): string => {
  const actionRows = [...new Set(ACTIONS.map(optionsOf))].map((options) => [
    options,
    ACTIONS.filter((name) => optionsOf(name) === options)
      .map(signatureOf)
      .join(', '),
  ])
  const messageRows = Object.entries(messageFields).map(([type, fields]) => [
    code(`"${type}"`),
    Object.keys(fields).map(code).join(', '),
  ])
  return (
    table(['Required option', 'Actions'], actionRows) +
    table(['`m.type`', 'Fields besides `source`, `dest` and `term`'], messageRows)
  )
}
