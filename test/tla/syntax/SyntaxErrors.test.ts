import test from 'ava'
import { messageOf, parse, errorOf } from '../Support.ts'

const table = [
  ['A == 1 2', 'TLA001 2:8', 'Unexpected `2`.'],
  ['A == x +', 'TLA001 3:1', 'Unexpected `====`. The preceding code is incomplete.'],
  ['A == {1, }', 'TLA001 2:10', 'Unexpected `}`. Expected an expression.'],
  ['A == (1 + 2', 'TLA001 3:1', 'Unexpected `====`. The preceding code is incomplete.'],
  ['A(x == 1', 'TLA001 2:5', 'Unexpected `==`.'],
  ['A == [x EXCEPT ![1] 2]', 'TLA001 2:21', 'Unexpected `2`. Expected one of `[`, `.`, `=`.'],
  ['A == /\\ x\n /\\ +', 'TLA001 4:1', 'Unexpected `====`. The preceding code is incomplete.'],
  ['A == é', 'TLA001 2:6', 'Unexpected `é`. Expected an expression.'],
  ['A == 1\nB == 𝔸 )', 'TLA001 3:6', 'Unexpected `𝔸`. Expected an expression.'],
  ['A == IF', 'TLA001 3:1', 'Unexpected `====`. The preceding code is incomplete.'],
  ['A == EXCEPT', 'TLA001 2:6', 'Expected a name, but found the reserved word `EXCEPT`.'],
] as const

for (const [tla, location, message] of table)
  test(`a syntax error reports its location and the unexpected token: ${tla.replaceAll('\n', ' / ')}`, (t) => {
    t.is(
      errorOf(() => parse(tla)),
      location,
    )
    t.is(
      messageOf(() => parse(tla)),
      message,
    )
  })

test('the location of a syntax error accounts for comments in the original file', (t) => {
  t.is(
    errorOf(() => parse('\\* comment\n\nA ==\n  (* two\n lines *)  [a -> ')),
    'TLA001 7:1',
  )
})

const others = [
  [
    'a conjunction symbol to the right of the bullets is an infix operator',
    'A ==\n  /\\ x\n  /\\ y\n   /\\ z',
    'accepted',
  ],
  [
    'a conjunction symbol to the left of the bullets ends the list',
    'A ==\n   /\\ x\n  /\\ y',
    'accepted',
  ],
  [
    'ELSE in the same column as its bullet',
    'A ==\n  /\\ IF x\n     THEN y\n  ELSE z',
    'TLA009 5:3',
  ],
  [
    'a closing brace in the same column as its bullet',
    'A ==\n  /\\ x \\in {\n     1\n  }',
    'TLA009 5:3',
  ],
  [
    'a record field to the left of the inner bullet',
    'A ==\n  /\\ \\/ [a |-> 1,\n    b |-> 2]',
    'TLA009 4:5',
  ],
  ['a closing brace to the right of its bullet', 'A ==\n  /\\ x \\in {\n     1\n   }', 'accepted'],
  [
    'a bulleted list inside braces that are to its left',
    'A ==\n  {/\\ x\n   /\\ y\n  }',
    'accepted',
  ],
  ['an integer above the signed 32-bit range', 'A == 2147483648', 'TLA006 2:6'],
  ['the largest signed 32-bit integer', 'A == 2147483647', 'accepted'],
  ['a duplicate record field', 'A == [a |-> 1, a |-> 2]', 'TLA008 2:16'],
] as const

for (const [title, tla, location] of others)
  test(`${title}: ${location}`, (t) => {
    t.is(
      errorOf(() => parse(tla)),
      location,
    )
  })
