import test from 'ava'
import { TlaError } from '../../../src/tla/syntax/Diagnostic.ts'
import { show } from '../../../src/tla/values/Show.ts'
import { compileSource } from './compileModel.ts'

const config = 'INIT Init\nNEXT Next\n'

const counter = `---- MODULE Counter ----
EXTENDS Naturals
VARIABLES n, m
Init == n = 0 /\\ m = 0
Add(k) == n < 3 /\\ n' = n + k /\\ UNCHANGED m
Copy == m' = n /\\ n' = n
Next == (\\E k \\in {1, 2} : Add(k)) \\/ Copy
Grows == n' >= n
AtMost(k) == n <= k
====`

test('Next is split into one instance per action and argument list', async (t) => {
  const compiled = await compileSource('Counter', counter, config)
  const instances = compiled.instances.map(({ name }) => name)
  t.deepEqual(instances, ['Add', 'Add', 'Copy'])
})

test('each successor is labeled with the action instance that produced it', async (t) => {
  const compiled = await compileSource('Counter', counter, config)
  const steps: string[] = []
  compiled.successors([1, 0], ({ name, args }, next) => {
    steps.push(`${name}(${args.map(show).join()}) -> ${next.map(show).join()}`)
  })
  t.deepEqual(steps, ['Add(1) -> 2,0', 'Add(2) -> 3,0', 'Copy() -> 1,1'])
})

test('a named action generates successors', async (t) => {
  const compiled = await compileSource('Counter', counter, config)
  const add = compiled.action('Add')
  t.deepEqual(add.run([2], [1, 0]), [[3, 0]])
  t.deepEqual(add.run([2], [3, 0]), [])
})

test('a definition can be evaluated by name in a state or a pair of states', async (t) => {
  const compiled = await compileSource('Counter', counter, config)
  t.true(compiled.evaluate('AtMost', [2], [2, 0]))
  t.false(compiled.evaluate('AtMost', [2], [3, 0]))
  t.true(compiled.actionPredicate('Grows')([1, 0], [1, 5]))
  t.false(compiled.actionPredicate('Grows')([1, 0], [0, 5]))
})

test('looking up an undefined action throws an error that names it', async (t) => {
  const compiled = await compileSource('Counter', counter, config)
  t.throws(() => compiled.action('Substract'), { message: /no operator Substract/ })
})

const wrapped = `---- MODULE Wrapped ----
EXTENDS Naturals, Sequences
VARIABLES n, h
Quietly(A) == A /\\ UNCHANGED h
First(e, A) == h # << >> /\\ e = Head(h) /\\ A
Set(k) == n' = k
Next == Quietly(n < 2 /\\ Set(n + 1)) \\/ First(Head(h), n' = 0 /\\ h' = h)
Init == n = 0 /\\ h = << >>
====`

test('a step label omits arguments that are actions or cannot be evaluated', async (t) => {
  const compiled = await compileSource('Wrapped', wrapped, config)
  const [initial] = compiled.initialStates()
  if (initial === undefined) throw new Error('no initial state')
  const steps: string[] = []
  compiled.successors(initial, ({ name, args }, next) => {
    steps.push(`${name}(${args.map(show).join()}) -> ${next.map(show).join()}`)
  })
  t.deepEqual(steps, ['Quietly() -> 1,<<>>'])
})

/** A module with names and strings that would break the generated JavaScript if copied into it. */
const hostile = `---- MODULE Hostile ----
EXTENDS Naturals, TLC
VARIABLES constructor, __proto__, arguments
prototype(this) == [toString |-> this, __proto__ |-> "\\"); throw 1; (\\"", hasOwnProperty |-> 1]
eval == "\u2028\u2029 \${1} \` ' // */ </script>"
Init == constructor = 0 /\\ __proto__ = prototype(eval) /\\ arguments = ("constructor" :> eval)
Next == constructor < 2 /\\ constructor' = constructor + __proto__.hasOwnProperty
        /\\ __proto__' = [__proto__ EXCEPT !.toString = @, !.__proto__ = eval]
        /\\ UNCHANGED arguments
====`

test('names and strings in a specification cannot inject JavaScript', async (t) => {
  const compiled = await compileSource('Hostile', hostile, config)
  const [initial] = compiled.initialStates()
  if (initial === undefined) throw new Error('no initial state')
  const next: string[] = []
  compiled.successors(initial, (_, state) => next.push(state.map(show).join()))
  t.is(next.length, 1)
  t.regex(String(next[0]), /^1,\[toString \|-> [^]*, __proto__ \|-> [^]*\],\[constructor \|-> /)
})

/** Each case is a body for Init and the error message that evaluating it must produce. */
const errorCases: readonly (readonly [string, RegExp])[] = [
  ['x = 1 + "a"', /expected two integers, found the integer 1 and the string "a"/],
  ['x = 2147483647 + 1', /outside the 32-bit integer range/],
  ['x = <<1, 2>>[3]', /3 is not in the domain of the sequence <<1, 2>>/],
  ['x = [a |-> 1].b', /has no field b/],
  ['x = (CHOOSE y \\in {1, 2} : y > 2)', /no element of the set \{1, 2\} satisfies the CHOOSE/],
  ['x = (CASE 1 = 2 -> 1)', /no CASE guard is TRUE/],
  ['x = Head(<< >>)', /Head is undefined for the empty sequence/],
  ['x = IF 3 THEN 1 ELSE 2', /expected TRUE or FALSE, found the integer 3/],
  ['x = Cardinality(Nat)', /Nat is infinite/],
  ['x = Cardinality(SUBSET (1..60))', /cardinality of .*SUBSET .*1\.\.60.* is outside the 32-bit/],
  ['x = Cardinality([1..31 -> {1, 2}])', /cardinality of .* is outside the 32-bit integer range/],
  ['x = 1 /\\ 1 = "a"', /the integer 1 cannot be compared with the string "a"/],
  ['x = 1 /\\ "a" \\in {1, 2}', /cannot be compared/],
  ['x = {1, <<1>>}', /cannot be compared/],
  ['x = Cardinality({S \\in SUBSET (1..30) : TRUE})', /exceeds the set size limit/],
  ['x = Loop(1)', /recursion is too deep/],
  ['TRUE', /does not assign a value to x/],
  ['x = 1 \\div 0', /division by zero/],
  ['x = 5 % (0 - 2)', /expected a positive divisor/],
  ['Assert(1 = 2, "never")', /Assert failed: "never"/],
]

for (const [body, message] of errorCases) {
  test(`Init == ${body} throws a descriptive evaluation error`, async (t) => {
    const spec = `---- MODULE Faulty ----
EXTENDS Integers, Sequences, FiniteSets, TLC
VARIABLE x
RECURSIVE Loop(_)
Loop(k) == 1 + Loop(k)
Init ==
  ${body}
Next == UNCHANGED x
====`
    const compiled = await compileSource('Faulty', spec, config)
    const error = t.throws(() => compiled.initialStates(), { instanceOf: TlaError, message })
    if (!/recursion/.test(error.message)) t.true([6, 7].includes(error.diagnostic.span?.line ?? 0))
  })
}
