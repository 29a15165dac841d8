import test from 'ava'
import { compileSource } from './compileModel.ts'

/** Bodies of F(p) that equal p. In each, g uses a bound name only through h, after a call of F. */
const BODIES = [
  'LET h == p  g == F(0) + h IN g + 0',
  'CHOOSE q \\in 0..9 : LET h == q  g == F(0) + h IN g + 0 = p',
  'LET h(n) == p + n IN LET g == F(0) + h(0) IN g + 0',
]

for (const body of BODIES)
  test(`a recursive call does not hide a free name: ${body}`, async (t) => {
    const spec = [
      '---- MODULE Free ----',
      'EXTENDS Naturals',
      'VARIABLE x',
      'RECURSIVE F(_)',
      `F(p) == IF p = 0 THEN 0 ELSE ${body}`,
      'Init == x = 0',
      "Next == x' = x",
      'Holds == \\A n \\in 1..3 : F(n) = n',
      '====',
    ]
    const compiled = await compileSource('Free', spec.join('\n'), 'INIT Init\nNEXT Next\n')
    t.true(compiled.evaluate('Holds', [], [0]))
  })
