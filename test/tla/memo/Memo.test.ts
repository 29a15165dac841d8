import test from 'ava'
import { explore } from '../../../src/tla/Tla.ts'
import type { CompiledSpec, Exploration, State } from '../../../src/tla/Tla.ts'
import { exploreWithStepper } from '../../../src/tla/explore/Explore.ts'
import { makePlainStepper } from '../../../src/tla/explore/PlainStepper.ts'
import { createBudget, estimatedBytes } from '../../../src/tla/memo/Budget.ts'
import type { MemoBudget } from '../../../src/tla/memo/Budget.ts'
import { createFormulas } from '../../../src/tla/memo/Formulas.ts'
import { createMemo } from '../../../src/tla/memo/Memo.ts'
import type { Memo } from '../../../src/tla/memo/Memo.ts'
import { makeMemoStepper } from '../../../src/tla/memo/MemoStepper.ts'
import {
  createResultTable,
  createTablePool,
  entryOf,
  RESULT,
  store,
} from '../../../src/tla/memo/ResultTable.ts'
import type { ResultTable } from '../../../src/tla/memo/ResultTable.ts'
import { BATCH_SIZE } from '../../../src/tla/memo/Steps.ts'
import { writeSuccessor } from '../../../src/tla/memo/Successors.ts'
import type { Value } from '../../../src/tla/values/Value.ts'
import { compileSource } from '../compile/compileModel.ts'

/**
 * A specification with a message bag and logs. Its formulas read parts of variables, whole
 * variables, and several variables at once.
 */
const mail = `---- MODULE Mail ----
EXTENDS Naturals, Sequences, FiniteSets, TLC
VARIABLES bag, log, term
People == {"a", "b"}
Last(s) == IF s = << >> THEN 0 ELSE s[Len(s)]
With(m) == IF m \\in DOMAIN bag THEN [bag EXCEPT ![m] = @ + 1] ELSE bag @@ (m :> 1)
Without(m) == IF bag[m] = 1 THEN [k \\in DOMAIN bag \\ {m} |-> bag[k]] ELSE [bag EXCEPT ![m] = @ - 1]
Send(p, q) ==
  LET m == [to |-> q, term |-> term[p], last |-> Last(log[p])] IN
  /\\ p # q
  /\\ Cardinality(DOMAIN bag) < 2
  /\\ m \\in DOMAIN bag => bag[m] < 2
  /\\ bag' = With(m)
  /\\ UNCHANGED <<log, term>>
Receive(m) ==
  /\\ bag' = Without(m)
  /\\ IF m.term > term[m.to] THEN term' = [term EXCEPT ![m.to] = m.term] ELSE UNCHANGED term
  /\\ \\/ Len(log[m.to]) < 2 /\\ log' = [log EXCEPT ![m.to] = Append(@, (m.last + term[m.to]) % 2)]
     \\/ log' = [log EXCEPT ![m.to] = SubSeq(@, 1, Len(@) \\div 2)]
Bump(p) == term[p] < 1 /\\ term' = [term EXCEPT ![p] = @ + 1] /\\ UNCHANGED <<bag, log>>
Init == bag = << >> /\\ log = [p \\in People |-> << >>] /\\ term = [p \\in People |-> 0]
Next == \\/ \\E p, q \\in People : Send(p, q)
        \\/ \\E m \\in DOMAIN bag : Receive(m)
        \\/ \\E p \\in People : Bump(p)
Short == \\A p \\in People : Len(log[p]) <= 2 /\\ term[p] <= 1
Sparse == \\A m \\in DOMAIN bag : bag[m] = 1
Alike == term["a"] = term["b"] \\/ Cardinality(DOMAIN bag) > 0 \\/ log["a"] # << 1 >>
====`

const config = 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n'

/** Returns every reachable state, computed without memoization. */
const reachable = (compiled: CompiledSpec): readonly State[] => {
  const known = new Map<string, State>()
  const add = (state: State): void => {
    const key = state.map((value) => (typeof value === 'object' ? `#${idOf(value)}` : value)).join()
    if (!known.has(key)) known.set(key, state)
  }
  compiled.initialStates().forEach(add)
  for (const state of known.values()) compiled.successors(state, (_, next) => add(next))
  return [...known.values()]
}

const idOf = (value: Value): string =>
  typeof value === 'object' && 'id' in value ? String(value.id) : ''

const instances = (compiled: CompiledSpec): readonly (readonly [string, readonly Value[]])[] => {
  const [a, b] = [compiled.interner.string('a'), compiled.interner.string('b')]
  return [
    ['Bump', [a]],
    ['Bump', [b]],
    ['Send', [a, b]],
    ['Send', [b, a]],
    ['Send', [a, a]],
  ]
}

const memoized = (
  memo: Memo,
  name: string,
  args: readonly Value[],
  state: State,
): readonly string[] => {
  const row = memo.rowOf(state)
  const into = new Int32Array(memo.width)
  return memo
    .action(name, args)
    .at(row)
    .map((successor) => {
      writeSuccessor(successor, row, into)
      return into.join()
    })
}

test('a memoized action has the same successors as the compiled action in every reachable state', async (t) => {
  const compiled = await compileSource('Mail', mail, config)
  const memo = createMemo(compiled)
  const states = reachable(compiled)
  t.true(states.length > 100)
  for (const state of states) {
    for (const [name, args] of instances(compiled)) {
      const plain = compiled
        .action(name)
        .run(args, state)
        .map((next) => memo.rowOf(next).join())
      t.deepEqual(memoized(memo, name, args, state), plain)
    }
  }
})

test('a memoized action returns the same instance for the same arguments', async (t) => {
  const compiled = await compileSource('Mail', mail, config)
  const { action } = createMemo(compiled)
  const [a, b] = [compiled.interner.string('a'), compiled.interner.string('b')]
  t.is(action('Send', [a, b]), action('Send', [a, b]))
  t.not(action('Send', [a, b]), action('Send', [b, a]))
})

test('distinct states have distinct rows, and each row decodes to its state', async (t) => {
  const compiled = await compileSource('Mail', mail, config)
  const memo = createMemo(compiled)
  const states = reachable(compiled)
  t.is(new Set(states.map((state) => memo.rowOf(state).join())).size, states.length)
  for (const state of states) t.deepEqual(memo.stateOf(memo.rowOf(state)), [...state])
})

test('memoized invariants report the same first violation as the compiled predicates', async (t) => {
  const compiled = await compileSource('Mail', mail, config)
  const memo = createMemo(compiled)
  const names = ['Short', 'Alike']
  const formulas = createFormulas(
    memo,
    names.map((name) => {
      const expr = compiled.specification.definitions.get(name)?.body
      if (expr === undefined) throw new Error(`the specification does not define ${name}`)
      return { name, expr }
    }),
  )
  const found = new Set<number>()
  for (const state of reachable(compiled)) {
    const expected = names.findIndex((name) => !compiled.predicate(name)(state))
    t.is(formulas.firstFalse(memo.rowOf(state)), expected)
    found.add(expected)
  }
  t.deepEqual([...found].sort(), [-1, 1])
})

test('memoization does not hoist a name out of its LET in an assignment', async (t) => {
  const spec = `---- MODULE Within ----
VARIABLES x, y
Init == x = 0 /\\ y = 1
Next == \\E z \\in {0, 1} :
          x' = (LET a == IF z = 0 THEN y ELSE z IN LET b == a IN IF x = 0 THEN b ELSE 0) /\\ y' = z
====`
  const compiled = await compileSource('Within', spec, config)
  const [memoized, plain] = [true, false].map((memo) => explore(compiled, { memo }))
  t.deepEqual(memoized, plain)
  t.is(memoized?._tag, 'Right')
})

const bounded = `${config}INVARIANT Short\nCONSTRAINT Sparse\n`

const countsOf = ({ outcome }: Exploration): readonly unknown[] => [
  outcome.ending._tag,
  outcome.generated,
  outcome.distinct,
  outcome.depth,
]

for (const limit of ['tableBytes', 'trieBytes', 'shortcutBytes'])
  test(`state counts are unchanged when memoization reaches its limit of ${limit}`, async (t) => {
    const compiled = await compileSource('Mail', mail, bounded)
    const plain = exploreWithStepper(compiled, makePlainStepper(compiled))
    t.is(plain.outcome.ending._tag, 'Complete')
    for (const bytes of [0, 2000, 50_000]) {
      const stepper = makeMemoStepper(createMemo(compiled, createBudget({ [limit]: bytes })))
      t.deepEqual(countsOf(exploreWithStepper(compiled, stepper)), countsOf(plain))
    }
  })

test('the shortcuts of a search stop growing at their budget', async (t) => {
  const compiled = await compileSource('Mail', mail, bounded)
  const bytesUsed = (shortcutBytes: number): number => {
    const budget = createBudget({ shortcutBytes })
    exploreWithStepper(compiled, makeMemoStepper(createMemo(compiled, budget)))
    return shortcutBytes - budget.shortcutBytes
  }
  t.true(bytesUsed(1_000_000) > 4000)
  t.true(bytesUsed(1000) < 2000)
})

const counter = (next: string): string => `---- MODULE Counter ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Next == ${next}
Below4 == x < 4
Below200 == x < 200
====`

for (const successors of [BATCH_SIZE - 1, BATCH_SIZE, BATCH_SIZE + 1, 3 * BATCH_SIZE])
  test(`a state with ${String(successors)} successors has the same counts as without memoization`, async (t) => {
    const spec = counter(`\\E k \\in 1..${String(successors)} : x' = x + k`)
    const compiled = await compileSource('Counter', spec, `${config}CONSTRAINT Below200\n`)
    const memoized = exploreWithStepper(compiled, makeMemoStepper(createMemo(compiled)))
    t.deepEqual(
      countsOf(memoized),
      countsOf(exploreWithStepper(compiled, makePlainStepper(compiled))),
    )
    t.is(memoized.outcome.generated, 1 + 200 * successors)
  })

test('the search reports a violation or an evaluation error, whichever successor comes first', async (t) => {
  const [increment, divide] = ["x' = x + 1", "x' = x + 0 * (1 \\div (3 - x))"]
  const endingOf = async (next: string) => {
    const compiled = await compileSource('Counter', counter(next), `${config}INVARIANT Below4\n`)
    return exploreWithStepper(compiled, makeMemoStepper(createMemo(compiled))).outcome.ending._tag
  }
  t.is(await endingOf(`${increment} \\/ ${divide}`), 'Violated')
  t.is(await endingOf(`${divide} \\/ ${increment}`), 'EvaluationError')
})

test('the search does not evaluate the actions after a cached successor that is a violation', async (t) => {
  const next = "(\\E k \\in {1} : x' = x + k) \\/ (\\E k \\in {3} : x = k /\\ x' \\in 5..1000)"
  const compiled = await compileSource('Counter', counter(next), `${config}INVARIANT Below4\n`)
  const budget = createBudget()
  const { trieBytes } = budget
  const memo = createMemo(compiled, budget)
  const { states } = exploreWithStepper(compiled, makeMemoStepper(memo))
  t.deepEqual(states, [[0], [1], [2], [3], [4]])
  t.is(memo.next.length, 2)
  // The second action would have created an update for each of its successors.
  t.true(trieBytes - budget.trieBytes < 100 * estimatedBytes.column)
})

test('the result tables of a search stay within their budget', async (t) => {
  const compiled = await compileSource('Mail', mail, bounded)
  const peakBytes = (budget: MemoBudget): number => {
    const seen = new Set<ResultTable>()
    let peak = 0
    const progress = (): void => {
      for (const table of budget.tables.tables) seen.add(table)
      const buffers = new Set([...seen].map(({ entries }) => entries))
      buffers.delete(createResultTable().entries)
      peak = Math.max(
        peak,
        [...buffers].reduce((sum, { byteLength }) => sum + byteLength, 0),
      )
    }
    exploreWithStepper(compiled, makeMemoStepper(createMemo(compiled, budget)), { progress })
    return peak
  }
  t.true(peakBytes(createBudget()) > 8000)
  t.true(peakBytes(createBudget({ tableBytes: 4000 })) <= 4000)
})

test('an action stops memoizing when the tries exceed their budget', async (t) => {
  const compiled = await compileSource('Mail', mail, config)
  const [state = []] = compiled.initialStates()
  const isPlainAfterOneMiss = (budget: MemoBudget): boolean => {
    const memo = createMemo(compiled, budget)
    const bump = memo.action('Bump', [compiled.interner.string('a')])
    bump.at(memo.rowOf(state))
    return bump.isPlain()
  }
  t.false(isPlainAfterOneMiss(createBudget()))
  t.true(isPlainAfterOneMiss(createBudget({ trieBytes: 100 })))
})

test('the size of a result table depends on the number of results, not on their IDs', (t) => {
  const [table, pool] = [createResultTable(), createTablePool(Infinity)]
  const ids = Array.from({ length: 100 }, (_, k) => k * 1_000_000)
  for (const id of ids) store(table, pool, id, id + 7)
  const resultOf = (id: number): number | undefined => table.entries[entryOf(table, id) + RESULT]
  t.deepEqual(
    ids.map(resultOf),
    ids.map((id) => id + 7),
  )
  t.is(resultOf(1), 0)
  t.deepEqual([table.entries.byteLength, pool.bytes], [4096, 4096])
})

test('a limit that is reached inside a memoized read stops the search', async (t) => {
  const spec = `---- MODULE Wide ----
EXTENDS Naturals, FiniteSets
VARIABLES x, y
Init == x = 0 /\\ y = 0
Next == Cardinality({k + x : k \\in 1..70000}) > y /\\ UNCHANGED <<x, y>>
====`
  const compiled = await compileSource('Wide', spec, config)
  // The first check precedes the expansion. Only the second, inside the read, reports the limit.
  let checks = 0
  const limits = { reached: () => (++checks === 2 ? 'memory' : undefined) }
  const { outcome } = exploreWithStepper(compiled, makeMemoStepper(createMemo(compiled)), {
    limits,
  })
  t.deepEqual(outcome.ending, { _tag: 'LimitReached', limit: 'memory' })
})

test('a compiled specification still works after the interner is swept', async (t) => {
  const compiled = await compileSource('Mail', mail, config)
  const states = reachable(compiled)
  const state = states.at(-1)
  if (state === undefined) throw new Error('no reachable state')
  const successors = (): readonly string[] => {
    const found: string[] = []
    compiled.successors(state, (_, next) => found.push(next.map(idOf).join()))
    return found
  }
  const next: State[] = []
  compiled.successors(state, (_, to) => next.push(to))
  const before = successors()
  compiled.interner.sweep([...state, ...next.flat()])
  t.deepEqual(successors(), before)
  t.is(reachable(compiled).length, states.length)
})
