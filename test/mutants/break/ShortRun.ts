/**
 * A run of the specification for people: of each state the part of the chosen variables that has
 * changed, entries as in the scenarios (`2:x` is the command x of term 2), and of a message what a
 * reader asks for.
 */

export interface RunState {
  readonly action?: string
  readonly args?: readonly string[]
  /** Values in TLA+, by the names of the variables. */
  readonly variables: Readonly<Record<string, string>>
}

type Fields = ReadonlyMap<string, string>

/** The parts between commas that stand in no bracket. */
const partsOf = (text: string): readonly string[] => {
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

/** Of a record, or of a function of servers; empty for any other value. */
const fieldsOf = (value: string): Fields =>
  new Map(
    /^\[\w+ \|-> /.test(value)
      ? partsOf(value.slice(1, -1)).map((part) => {
          const [name = '', ...rest] = part.split(' |-> ')
          return [name, rest.join(' |-> ')] as const
        })
      : [],
  )

const CONFIGURATION =
  /\[voters \|-> ({[^}]*}), newVoters \|-> ({[^}]*}), learners \|-> ({[^}]*})\]/g

/** As the scenarios write it. */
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

const brief = (value: string): string =>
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

/** Where two values differ, as far down as both have the same fields. */
export const changes = (
  path: string,
  before: string | undefined,
  after: string,
): readonly string[] => {
  if (before === after) return []
  const [was, is] = [fieldsOf(before ?? ''), fieldsOf(after)]
  const isSameShape = is.size > 0 && [...is.keys()].join(' ') === [...was.keys()].join(' ')
  if (!isSameShape) return [`${path} = ${brief(after)}`]
  return [...is].flatMap(([name, value]) =>
    changes(isServer(name) ? `${path}[${name}]` : `${path}.${name}`, was.get(name), value),
  )
}

/** What all servers begin with is said once. */
const beginning = (name: string, value: string): string => {
  const all = new Set(fieldsOf(value).values())
  const [first = ''] = all
  return all.size === 1 && isServer([...fieldsOf(value).keys()][0] ?? '')
    ? `${name} = ${brief(first)}, for each server`
    : `${name} = ${brief(value)}`
}

/** Fields of a message that mean nothing where they have this value. */
const NOTHING: Readonly<Record<string, string>> = {
  ...{ leadershipTransfer: 'FALSE', readRound: '0', conflictTerm: '0', conflictIndex: '0' },
  ...{ entries: '<<>>' },
}

const showStep = ({ action, args = [] }: RunState): readonly string[] => {
  if (action === undefined) return ['initial state']
  const { type, source, dest, ...rest } = Object.fromEntries(fieldsOf(args[0] ?? ''))
  if (type === undefined || source === undefined || dest === undefined)
    return [args.length === 0 ? action : `${action}(${args.map(brief).join(', ')})`]
  const told = Object.entries(rest).filter(
    ([name, value]) => NOTHING[name] !== value && (action !== 'UpdateTerm' || name === 'term'),
  )
  return [
    `${action}, ${brief(source)} to ${brief(dest)}`,
    `  m: ${[...(action.includes(type.slice(1, -1)) ? [] : [brief(type)]), ...told.map(([name, value]) => `${name} ${brief(value)}`)].join(', ')}`,
  ]
}

/**
 * @param shown the names of the variables to be shown; undefined for all
 * @returns lines; states in which none of them changes are left out, but for the last one
 */
export const showRun = (
  run: readonly RunState[],
  shown: readonly string[] | undefined,
): readonly string[] =>
  run.flatMap((state, k) => {
    const before = run[k - 1]?.variables
    const variables = Object.entries(state.variables).filter(
      ([name]) => shown?.includes(name) ?? true,
    )
    const told =
      before === undefined
        ? variables.map(([name, value]) => beginning(name, value))
        : variables.flatMap(([name, value]) => changes(name, before[name], value))
    if (told.length === 0 && k < run.length - 1) return []
    const [step = '', ...message] = showStep(state)
    return [`State ${k + 1}: ${step}`, ...message, ...told.map((line) => `  ${line}`)]
  })
