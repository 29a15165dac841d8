/**
 * Partitions the subactions of Next into groups that are memoized together. Subactions for the same
 * server or message read mostly the same data, so one trie lookup serves the whole group. If a
 * quantifier's domain depends on the state, its group memoizes the domain and keeps a separate trie
 * for each element.
 */
import { runner } from '../compile/Runner.ts'
import type { Expr } from '../names/Ir.ts'
import { placeOf } from '../compile/Compiler.ts'
import { splitSubactions } from '../compile/Compile.ts'
import type { Linker } from '../compile/Context.ts'
import type { Instance, State } from '../compile/CompiledSpec.ts'
import type { Path } from '../compile/Path.ts'
import { arrowBody, lookup } from '../compile/Scope.ts'
import type { Scope } from '../compile/Scope.ts'
import type { RuntimeQuantifier, Subaction } from '../compile/Split.ts'
import { value } from '../compile/Expression.ts'
import type { Value } from '../values/Value.ts'
import { show } from '../values/Show.ts'
import { createMemoized } from './Memoized.ts'
import type { TrieMemoized } from './Memoized.ts'
import { ifRecordable } from './Recording.ts'
import { createShape } from './Shape.ts'
import { nodeAt, createValueTrie } from './Sites.ts'
import { plainSuccessor } from './Successors.ts'
import type { Successor } from './Successors.ts'
import { compileRecorded } from './MemoCompiler.ts'
import type { RecordedRun, MemoCompiler } from './MemoCompiler.ts'
import { combinations } from '../compile/Split.ts'

/** A consumer of successors. Its functions return true if the search must stop. */
export interface SuccessorSink {
  /** Takes some successors, and may postpone their visits. */
  readonly add: (successors: readonly Successor[]) => boolean
  /** Performs the postponed visits. */
  readonly flush: () => boolean
}

/**
 * Passes successors of `row` to `sink`, and returns true as soon as the sink does. A group flushes
 * the sink before it evaluates an action. Otherwise, an action with millions of successors could
 * delay the report of a violation in an earlier successor.
 */
export type ActionGroup = (row: Int32Array, sink: SuccessorSink) => boolean

type MemoizedAction = TrieMemoized<readonly Successor[]>

const addSuccessors = (action: MemoizedAction, row: Int32Array, sink: SuccessorSink): boolean => {
  const known = action.cached(row)
  return known === undefined ? sink.flush() || sink.add(action.at(row)) : sink.add(known)
}

interface Member {
  readonly subaction: Subaction
  readonly instance: Instance
}

/**
 * Returns the first value that is bound at compile time by an `\E` between Next and a subaction,
 * such as a server. Subactions are grouped by this value.
 */
const firstElement = (path: Path): Value | undefined => {
  if (path.kind === 'here') return undefined
  return path.kind === 'element' ? path.values[0] : firstElement(path.rest)
}

/**
 * Returns `path` with its outermost runtime quantifier changed to take its values from the
 * JavaScript parameters `names` instead of looping over its domain.
 */
const parameterize = (path: Path, names: readonly string[]): Path => {
  if (path.kind === 'here') return path
  if (path.kind === 'every') return { kind: 'given', names, rest: path.rest }
  return { ...path, rest: parameterize(path.rest, names) }
}

const plainSuccessors =
  (memoCompiler: MemoCompiler, members: readonly Member[]) =>
  (row: Int32Array): readonly Successor[] => {
    const state = memoCompiler.decode(row)
    const found: Successor[] = []
    for (const { instance } of members) {
      instance.successors(state, (label, next) => {
        found.push(plainSuccessor(label, next, row, memoCompiler.ids))
      })
    }
    return found
  }

const plainGroup = (memoCompiler: MemoCompiler, members: readonly Member[]): ActionGroup => {
  const plain = plainSuccessors(memoCompiler, members)
  return (row, sink) => sink.flush() || sink.add(plain(row))
}

const evaluation = (
  memoCompiler: MemoCompiler,
  runs: readonly RecordedRun[],
  args: readonly Value[],
  plain: (row: Int32Array) => readonly Successor[],
): MemoizedAction =>
  createMemoized({
    recorder: memoCompiler.recorder,
    budget: memoCompiler.budget,
    decode: (row) => [memoCompiler.decode(row), []],
    plain,
    recorded: (state) => {
      const found: Successor[] = []
      for (const run of runs) run(state, found, ...args)
      return found
    },
  })

const compileMembers = (
  memoCompiler: MemoCompiler,
  members: readonly Member[],
  pathOf: (subaction: Subaction) => Path,
): readonly RecordedRun[] | undefined => {
  const { next } = memoCompiler.compiled.specification
  const runs = members.map(({ subaction }) =>
    compileRecorded(memoCompiler, next, pathOf(subaction), []),
  )
  const recordedRuns = runs.filter((run) => run !== undefined)
  return recordedRuns.length === runs.length ? recordedRuns : undefined
}

const staticGroup = (memoCompiler: MemoCompiler, members: readonly Member[]): ActionGroup => {
  const runs = compileMembers(memoCompiler, members, (subaction) => subaction.path)
  if (runs === undefined) return plainGroup(memoCompiler, members)
  const plain = plainSuccessors(memoCompiler, members)
  const memoized = evaluation(memoCompiler, runs, [], plain)
  return (row, sink) => addSuccessors(memoized, row, sink)
}

type Elements = readonly MemoizedAction[]

/** Compiles a function that returns every combination of elements from the quantifier's domains. */
const compileDomains = (
  memoCompiler: MemoCompiler,
  linker: Linker,
  loop: RuntimeQuantifier,
): ((state: State) => readonly (readonly Value[])[]) => {
  const { base } = memoCompiler.compiler
  const run = linker.link((context) => {
    const place = placeOf(context, 'evaluate')
    const inner = { ...place, scope: { ...place.scope, bindings: loop.scope.bindings } }
    const sets = loop.domains.map((domain) => value(domain, inner)).join(',')
    return `(s,n)=>${arrowBody(place.block, `[${sets}]`)}`
  }) as (state: State, next: State) => readonly Value[]
  return (state) => combinations(run(state, []).map((set) => base.elements(set, -1)))
}

const dynamicGroup = (
  memoCompiler: MemoCompiler,
  members: readonly Member[],
  loop: RuntimeQuantifier,
): ActionGroup => {
  const names = loop.domains.map((_, k) => `q${String(k)}`)
  const runs = compileMembers(memoCompiler, members, (subaction) =>
    parameterize(subaction.path, names),
  )
  if (runs === undefined) return plainGroup(memoCompiler, members)
  const choices = compileDomains(memoCompiler, memoCompiler.linker, loop)
  const plainChoices = compileDomains(memoCompiler, memoCompiler.compiler.linker, loop)
  const known = createValueTrie<MemoizedAction>()
  const { next } = memoCompiler.compiled.specification
  // Only a result that cannot be cached needs these, so they are compiled on first use.
  let plainRuns: readonly ReturnType<typeof plainRunner>[] | undefined
  const create = (args: readonly Value[]): MemoizedAction =>
    evaluation(memoCompiler, runs, args, (row) => {
      const state = memoCompiler.decode(row)
      plainRuns ??= members.map(({ subaction }) =>
        plainRunner(memoCompiler, next, parameterize(subaction.path, names)),
      )
      return plainRuns.flatMap((run) => run(state, args, row))
    })
  const elementsOf = (found: readonly (readonly Value[])[]): Elements =>
    found.map((args) => {
      const node = nodeAt(known, args)
      node.value ??= create(args)
      return node.value
    })
  const elements = createMemoized<Elements>({
    recorder: memoCompiler.recorder,
    budget: memoCompiler.budget,
    decode: (row) => [memoCompiler.decode(row), []],
    plain: (row) => elementsOf(plainChoices(memoCompiler.decode(row))),
    recorded: (state) => elementsOf(choices(state)),
  })
  return (row, sink) => {
    const cached = elements.cached(row)
    if (cached === undefined && sink.flush()) return true
    for (const element of cached ?? elements.at(row))
      if (addSuccessors(element, row, sink)) return true
    return false
  }
}

const plainRunner = (memoCompiler: MemoCompiler, next: Expr, path: Path) => {
  const run = runner(memoCompiler.compiler, next, path, [])
  return (state: State, args: readonly Value[], row: Int32Array): readonly Successor[] => {
    const found: Successor[] = []
    run(
      state,
      (label, to) => {
        found.push(plainSuccessor(label, to, row, memoCompiler.ids))
      },
      ...args,
    )
    return found
  }
}

const groupBy = <T>(items: readonly T[], key: (item: T) => unknown): readonly (readonly T[])[] => [
  ...Map.groupBy(items, key).values(),
]

/** The maximum number of subactions in a group that has no runtime quantifier. */
const maxGroupSize = 12

const chunks = <T>(items: readonly T[]): readonly (readonly T[])[] =>
  Array.from({ length: Math.ceil(items.length / maxGroupSize) }, (_, k) =>
    items.slice(k * maxGroupSize, (k + 1) * maxGroupSize),
  )

/** Builds one group. Its members must all have the same runtime quantifier, or none. */
const groupOf = (memoCompiler: MemoCompiler, members: readonly Member[]): ActionGroup => {
  const loop = members[0]?.subaction.loop
  if (loop === undefined) return staticGroup(memoCompiler, members)
  return (
    ifRecordable(() => dynamicGroup(memoCompiler, members, loop)) ??
    plainGroup(memoCompiler, members)
  )
}

/** Returns groups that together generate every successor of Next. */
export const createGroups = (memoCompiler: MemoCompiler): readonly ActionGroup[] => {
  const { compiled, compiler } = memoCompiler
  const members = splitSubactions(compiler).map((subaction, k) => ({
    subaction,
    instance: compiled.instances[k] as Instance,
  }))
  // With a VIEW, the first state found represents all states with the same view. The state counts
  // then depend on the order of successors, so keep the order of Next.
  if (compiled.specification.view !== undefined)
    return members.map((member) => groupOf(memoCompiler, [member]))
  const shape = createShape()
  const dynamic = members.filter(({ subaction }) => subaction.loop !== undefined)
  const others = members.filter(({ subaction }) => subaction.loop === undefined)
  let operators = 0
  /** Returns a key for `expr` and its bindings. Domains with the same key are the same set. */
  const domainKey = (expr: Expr, scope: Scope): string => {
    const names = [...compiler.linker.context.freeBinders(expr)].map((binder) => {
      const ref = lookup(scope, binder)
      if (ref?.kind === 'constant') return show(ref.value)
      return ref?.kind === 'inline' ? domainKey(ref.expr, ref.scope) : `#${String(operators++)}`
    })
    return `${shape(expr, [], [])}(${names.join()})`
  }
  const loops = groupBy(dynamic, ({ subaction: { loop, path } }) => {
    const domains = loop?.domains.map((domain) => domainKey(domain, loop.scope)) ?? []
    const first = firstElement(path)
    return `${domains.join()} ${first === undefined ? '' : show(first)}`
  })
  const staticGroups = groupBy(others, ({ subaction }) => firstElement(subaction.path)).flatMap(
    chunks,
  )
  return [...staticGroups, ...loops].map((group) => groupOf(memoCompiler, group))
}
