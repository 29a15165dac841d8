/**
 * Formats a counterexample compactly. Each state shows only the values that changed, and each
 * message shows only its relevant fields. Log entries use the notation of scenarios, in which `2:x`
 * is command x in term 2.
 */

export interface CounterexampleState {
  readonly action?: string
  readonly args?: readonly string[]
  /** The value of each variable, in TLA+ syntax. */
  readonly variables: Readonly<Record<string, string>>
}

type Fields = ReadonlyMap<string, string>

/** Splits a string at the commas that are outside all brackets and string literals. */
const splitTopLevel = (text: string): readonly string[] => {
  let depth = 0
  const parts = ['']
  for (const [token] of text.matchAll(/"[^"]*"|<<|>>|[^]/g)) {
    if (/^(?:<<|[[{(])$/.test(token)) depth += 1
    if (/^(?:>>|[\]})])$/.test(token)) depth -= 1
    if (token === ',' && depth === 0) parts.push('')
    else parts.push(`${parts.pop() ?? ''}${token}`)
  }
  return parts.map((part) => part.trim())
}

/**
 * Parses the fields of a record or of a function over servers. Returns no fields for other values.
 */
const fieldsOf = (value: string): Fields =>
  new Map(
    /^\[\w+ \|-> /.test(value)
      ? splitTopLevel(value.slice(1, -1)).map((part) => {
          const [name = '', ...rest] = part.split(' |-> ')
          return [name, rest.join(' |-> ')] as const
        })
      : [],
  )

const CONFIGURATION =
  /\[voters \|-> ({[^}]*}), newVoters \|-> ({[^}]*}), learners \|-> ({[^}]*})\]/g

/** Formats a match of CONFIGURATION in the notation of scenarios, such as `{s1 s2}+{s3}`. */
const configuration = (_: string, voters: string, newVoters: string, learners: string): string =>
  [
    voters,
    newVoters === '{}' ? '' : `+${newVoters}`,
    learners === '{}' ? '' : ` learning ${learners}`,
  ]
    .join('')
    .replaceAll(',', '')

const NAMES: Readonly<Record<string, string>> = { Nil: 'no-op', TRUE: 'registration' }

const entry = (term: string, content: string): string => `${term}:${NAMES[content] ?? content}`

const SESSION_REQUEST =
  /\[term \|-> (\d+), value \|-> (\w+), clientId \|-> (\d+), sequenceNum \|-> (\d+)\]/g

const abbreviate = (value: string): string =>
  value
    .replace(/"(\w+)"/g, '$1')
    .replace(CONFIGURATION, configuration)
    .replace(SESSION_REQUEST, '$1:$2($3.$4)')
    .replace(/\[term \|-> (\d+), \w+ \|-> ([^[\],]*)\]/g, (_, term: string, content: string) =>
      entry(term, content),
    )
    .replace(/\[\w+ \|-> ([^[\],]*), term \|-> (\d+)\]/g, (_, content: string, term: string) =>
      entry(term, content),
    )
    .replaceAll(' |-> ', ' ')

const isServer = (name: string): boolean => /^s\d+$/.test(name)

/**
 * Returns a `path = value` line for each difference between two TLA+ values. Descends into records
 * and functions as long as both values have the same fields.
 */
export const changes = (
  path: string,
  before: string | undefined,
  after: string,
): readonly string[] => {
  if (before === after) return []
  const [was, is] = [fieldsOf(before ?? ''), fieldsOf(after)]
  const isSameShape = is.size > 0 && [...is.keys()].join(' ') === [...was.keys()].join(' ')
  if (!isSameShape) return [`${path} = ${abbreviate(after)}`]
  return [...is].flatMap(([name, value]) =>
    changes(isServer(name) ? `${path}[${name}]` : `${path}.${name}`, was.get(name), value),
  )
}

/** Formats a variable's initial value, printing it only once if all servers have the same value. */
const showInitial = (name: string, value: string): string => {
  const all = new Set(fieldsOf(value).values())
  const [first = ''] = all
  return all.size === 1 && isServer([...fieldsOf(value).keys()][0] ?? '')
    ? `${name} = ${abbreviate(first)}, for each server`
    : `${name} = ${abbreviate(value)}`
}

/** Message fields that are omitted when they have these default values. */
const DEFAULT_FIELDS: Readonly<Record<string, string>> = {
  leadershipTransfer: 'FALSE',
  readRound: '0',
  conflictTerm: '0',
  conflictIndex: '0',
  entries: '<<>>',
}

const showStep = ({ action, args = [] }: CounterexampleState): readonly string[] => {
  if (action === undefined) return ['initial state']
  const { type, source, dest, ...rest } = Object.fromEntries(fieldsOf(args[0] ?? ''))
  if (type === undefined || source === undefined || dest === undefined)
    return [args.length === 0 ? action : `${action}(${args.map(abbreviate).join(', ')})`]
  const printed = Object.entries(rest).filter(
    ([name, value]) =>
      DEFAULT_FIELDS[name] !== value && (action !== 'UpdateTerm' || name === 'term'),
  )
  return [
    `${action}, ${abbreviate(source)} to ${abbreviate(dest)}`,
    `  m: ${[...(action.includes(type.slice(1, -1)) ? [] : [abbreviate(type)]), ...printed.map(([name, value]) => `${name} ${abbreviate(value)}`)].join(', ')}`,
  ]
}

/**
 * Returns the lines of the formatted counterexample. Omits each state in which no selected variable
 * changes, except for the last state.
 *
 * @param shown The variables to print, or undefined for all.
 */
export const showRun = (
  run: readonly CounterexampleState[],
  shown: readonly string[] | undefined,
): readonly string[] =>
  run.flatMap((state, k) => {
    const before = run[k - 1]?.variables
    const variables = Object.entries(state.variables).filter(
      ([name]) => shown?.includes(name) ?? true,
    )
    const printed =
      before === undefined
        ? variables.map(([name, value]) => showInitial(name, value))
        : variables.flatMap(([name, value]) => changes(name, before[name], value))
    if (printed.length === 0 && k < run.length - 1) return []
    const [step = '', ...message] = showStep(state)
    return [`State ${k + 1}: ${step}`, ...message, ...printed.map((line) => `  ${line}`)]
  })
