/** Tests the messages and source locations of errors raised by built-in operators. */
import test from 'ava'
import { TlaError } from '../../../src/tla/syntax/Diagnostic.ts'
import { compileSource } from './compileModel.ts'

const spec = (expression: string): string => `---- MODULE One ----
EXTENDS Integers, SequencesExt, BagsExt, TLCExt, Randomization
VARIABLE state
Init == state = 0
Next == state' = state
Value ==
  ${expression}
====`

const errorCases: readonly (readonly [string, RegExp])[] = [
  ['Head("abc")', /expected a sequence, found the string "abc"/],
  ['Tail(<< >>)', /Tail is undefined for the empty sequence/],
  ['Last(<< >>)', /Last is undefined for the empty sequence/],
  ['Len(3)', /expected a sequence, found the integer 3/],
  ['SubSeq(<<1, 2>>, 0, 1)', /SubSeq range 0\.\.1 is out of bounds for .*<<1, 2>>/],
  ['SubSeq(<<1, 2>>, 2, 3)', /SubSeq range 2\.\.3 is out of bounds/],
  ['InsertAt(<<1>>, 3, 9)', /index 3 is outside the range 1\.\.2/],
  ['InsertAt(<<1>>, 0, 9)', /index 0 is outside the range 1\.\.2/],
  ['RemoveAt(<<1>>, 3)', /index 3 is outside the range 1\.\.1/],
  ['SelectSeq(<<1>>, LAMBDA e : e)', /expected TRUE or FALSE, found the integer 1/],
  ['SelectInSubSeq(<<1>>, 1, 2, LAMBDA e : TRUE)', /SubSeq range 1\.\.2 is out of bounds/],
  ['LongestCommonPrefix({})', /LongestCommonPrefix is undefined for the empty set/],
  ['SeqMod(1, 0)', /expected a positive divisor, found 0/],
  ['Interleave(<<1>>, << >>)', /Interleave expects two sequences of equal length/],
  ['IndexFirstSubSeq(<<3>>, <<1, 2>>)', /<<3>> does not occur in .*<<1, 2>>/],
  ['Max({})', /Max is undefined for the empty set/],
  ['Min({})', /Min is undefined for the empty set/],
  ['Max({TRUE})', /expected an integer, found the Boolean TRUE/],
  ['SumSet({2147483647, 1})', /2147483648 is outside the 32-bit integer range/],
  ['ProductSet({2147483647, 2})', /outside the 32-bit integer range/],
  [
    'ChooseUnique({1, 2}, LAMBDA e : TRUE)',
    /ChooseUnique requires exactly one match in .*\{1, 2\}/,
  ],
  ['ChooseUnique({1, 2}, LAMBDA e : FALSE)', /requires exactly one match/],
  ['Cardinality(Seq({1}))', /Seq\(\{1\}\) is infinite/],
  ['Restrict(<<1>>, {2})', /2 is not in the domain of .*<<1>>/],
  ['Pointwise(<<1, 2>>, <<1>>, +)', /2 is not in the domain of/],
  ['Inverse(<<5, 6>>, {1}, {6})', /Inverse: no element of the given domain maps to .*6/],
  ['Inverse(<<5>>, {}, {6})', /Inverse: no element of the given domain maps to .*6/],
  ['Range(3)', /expected a function, found the integer 3/],
  ['SubBag([a |-> 0])', /expected a bag, found/],
  ['SubBag(3)', /expected a bag, found the integer 3/],
  ['BagCardinality([a |-> TRUE])', /expected an integer, found the Boolean TRUE/],
  ['Permutations(3)', /expected a set, found the integer 3/],
]

for (const [expression, message] of errorCases) {
  test(`${expression} throws an error located at the operator call`, async (t) => {
    const compiled = await compileSource('One', spec(expression), 'INIT Init\nNEXT Next\n')
    const error = t.throws(() => compiled.evaluate('Value', [], [0]), {
      instanceOf: TlaError,
      message,
    })
    t.deepEqual([error.diagnostic.span?.line, error.diagnostic.span?.column], [7, 3])
  })
}

/** Operators that are declared but not implemented. A specification fails only if it uses one. */
const notImplemented: readonly (readonly [string, string])[] = [
  ['AllSubSeqs', 'AllSubSeqs(<<1>>)'],
  ['ReplaceAllSubSeqs', 'ReplaceAllSubSeqs(<<1>>, <<2>>, <<2>>)'],
  ['AssertEq', 'AssertEq(1, 1)'],
  ['RandomSubset', 'RandomSubset(1, {1})'],
]

for (const [name, expression] of notImplemented) {
  test(`using ${name} throws an error that names the unimplemented operator`, async (t) => {
    const compiled = await compileSource('One', spec(expression), 'INIT Init\nNEXT Next\n')
    const error = t.throws(() => compiled.evaluate('Value', [], [0]), {
      instanceOf: TlaError,
      message: `cannot be compiled: the operator ${name} is not implemented by the built-in model checker`,
    })
    t.deepEqual([error.diagnostic.span?.line, error.diagnostic.span?.column], [7, 3])
  })
}

/** Core TLA+ operators applied to invalid operands, with the expected error messages. */
const illTyped: readonly (readonly [string, RegExp])[] = [
  ['1 - "a"', /expected two integers, found the integer 1 and the string "a"/],
  ['TRUE * 2', /expected two integers/],
  ['"a" \\div 2', /expected two integers/],
  ['1 % {}', /expected two integers/],
  ['1 < "a"', /expected two integers/],
  ['"a" <= 1', /expected two integers/],
  ['1 > TRUE', /expected two integers/],
  ['<<1>> >= 1', /expected two integers/],
  ['0 ^ 0', /0\^0 is not defined/],
  ['2 ^ (0 - 1)', /2\^-1 is not defined/],
  ['2 ^ 31', /2147483648 is outside the 32-bit integer range/],
  ['3[1]', /expected a function or sequence, found the integer 3/],
  ['{1}[1]', /expected a function or sequence, found/],
  ['[n \\in Nat |-> n][0 - 1]', /-1 is not in the domain of/],
  ['[a |-> 1]["b"]', /"b" is not in the domain of/],
  ['<<1>>["a"]', /"a" is not in the domain of/],
  ['(3).a', /the integer 3 has no field a/],
  ['[3 EXCEPT ![1] = 2]', /EXCEPT expects a function, found the integer 3/],
  ['DOMAIN 3', /DOMAIN expects a function, found the integer 3/],
  ['DOMAIN {1}', /DOMAIN expects a function, found/],
  ['{1} \\cup 3', /expected a set, found the integer 3/],
  ['UNION {1}', /expected a set, found the integer 1/],
  ['1 \\in 2', /expected a set, found the integer 2/],
  ['"a" \\in Nat', /the string "a" cannot be an element of .*Nat/],
  ['"a" \\in 1..2', /the string "a" cannot be an element of .*1\.\.2/],
  ['{a + b : <<a, b>> \\in {<<1>>}}', /expected a tuple of length 2, found .*<<1>>/],
  ['\\E e \\in Nat : e < 0', /Nat is infinite/],
  ['CHOOSE e \\in 1..3 : e > 3', /no element of .*1\.\.3.* satisfies the CHOOSE/],
]

for (const [expression, message] of illTyped) {
  test(`${expression} throws an error that describes the invalid operand`, async (t) => {
    const compiled = await compileSource('One', spec(expression), 'INIT Init\nNEXT Next\n')
    const error = t.throws(() => compiled.evaluate('Value', [], [0]), {
      instanceOf: TlaError,
      message,
    })
    t.is(error.diagnostic.span?.line, 7)
  })
}
