/** Chooses the arguments of an action: the values that the line logs, or else every possible value. */
import { clientValue } from '../../mapping/Sessions.ts'
import { type ActionName, actions } from '../../raft/Actions.ts'
import type { Value } from '../../tla/Tla.ts'
import type { ObservedArguments } from '../../trace/RaftTrace.ts'
import { commandOf, entriesAt, observedRanges, unindexedEntries } from '../observed/Commands.ts'
import { lastIncluded, lastIndex } from '../observed/ServerView.ts'
import type { Vocabulary } from '../observed/Vocabulary.ts'
import type { LineSearch } from './CheckContext.ts'
import type { SearchNode } from './Path.ts'
import { attempt } from './Take.ts'

type PossibleValues = (search: LineSearch, node: SearchNode) => Iterable<Value>

/**
 * Returns a function that gives the commands that the server could have accepted at an index, based on the
 * line's log and sent entries. A command logged without an index may belong to an earlier entry, so the result
 * includes the unknown-command placeholder unless the new entry's command is certain.
 */
export const commandsByIndex = ({ context, commandSource }: LineSearch, { view }: SearchNode) => {
  const { command, unknownCommand } = context.vocabulary
  const { currentTerm } = view
  const ranges = observedRanges(commandSource, lastIncluded(view))
  return (index: number): readonly Value[] => {
    for (const entry of entriesAt(ranges, index)) {
      const value = commandOf(entry)
      if (value !== undefined && (entry.term ?? currentTerm) === currentTerm)
        return [command(value)]
    }
    const unindexed = unindexedEntries(ranges).flatMap((entry) => commandOf(entry) ?? [])
    return [...[...new Set(unindexed)].map(command), unknownCommand(currentTerm, index)]
  }
}

const possibleCommands: PossibleValues = (search, node) => {
  const logged = search.line.args?.v
  return logged === undefined
    ? commandsByIndex(search, node)(lastIndex(node.view) + 1)
    : [search.context.vocabulary.command(logged)]
}

/** Yields every nonempty set of servers. A generator, because there are exponentially many. */
function* serverSets({ interner, servers }: Vocabulary): Iterable<Value> {
  for (let members = 1; members < 2 ** servers.length; members++)
    yield interner.set(servers.filter((_, k) => Math.floor(members / 2 ** k) % 2 === 1))
}

/** Returns the logged number, or else every number from zero through the server's last log index. */
const possibleNumbers =
  (parameter: 'c' | 'n' | 'N'): PossibleValues =>
  ({ context, line }, { view }) => {
    const logged = line.args?.[parameter]
    if (typeof logged === 'string') return [clientValue(context.vocabulary.interner, logged)]
    return logged === undefined ? Array(lastIndex(view) + 1).keys() : [logged]
  }

const possibleValues: Readonly<Record<keyof ObservedArguments, PossibleValues>> = {
  j: ({ context: { vocabulary }, line: { args } }) =>
    args?.j === undefined ? vocabulary.servers : [vocabulary.server(args.j)],
  v: possibleCommands,
  c: possibleNumbers('c'),
  n: possibleNumbers('n'),
  N: possibleNumbers('N'),
  newVoters: ({ context: { vocabulary }, line: { args } }) =>
    args?.newVoters === undefined ? serverSets(vocabulary) : [vocabulary.serverSet(args.newVoters)],
}

/**
 * Takes an action with every combination of arguments that the line allows, and returns the successors.
 * The action's first parameter must be the server `i`.
 */
export const attemptWithArguments = (
  search: LineSearch,
  node: SearchNode,
  name: ActionName,
): readonly SearchNode[] => {
  const { parameters } = actions[name]
  const complete = (args: readonly Value[]): readonly SearchNode[] => {
    const parameter = parameters[args.length + 1]
    if (parameter === undefined) return attempt(search, node, name, ...args)
    if (parameter === 'i' || parameter === 'm')
      throw new Error(`${parameter} must be the first parameter of ${name} in src/raft/Actions.ts`)
    const reached: SearchNode[] = []
    for (const value of possibleValues[parameter](search, node)) {
      if (search.budget.left <= 0) break
      reached.push(...complete([...args, value]))
    }
    return reached
  }
  return complete([])
}
