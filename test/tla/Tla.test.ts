import test from 'ava'
import { isRight } from 'fp-ts/lib/Either.js'
import { compile } from '../../src/tla/Tla.ts'
import { slowTest } from '../Sweep.ts'
import { grammar, moduleM } from './Support.ts'

const codeOf = (lines: string): string => {
  const text = moduleM(`EXTENDS Naturals\nVARIABLE x\nInit == x = 0\n${lines}`)
  const compiled = compile({
    grammar,
    read: (module) => (module === 'M' ? { file: 'M.tla', text } : undefined),
    root: 'M',
    config: { file: 'M.cfg', text: 'INIT Init NEXT Next' },
  })
  return isRight(compiled) ? 'compiled' : compiled.left.code
}

test('compile accepts a valid specification', (t) => {
  t.is(codeOf("Next == x' = x"), 'compiled')
})

test('compile returns a Left for an undefined name', (t) => {
  t.is(codeOf("Next == x' = y"), 'TLA101')
})

slowTest('compile returns a Left for a chain of definitions that overflows the stack', (t) => {
  const chain = Array.from({ length: 20_000 }, (_, i) => `D${String(i + 1)} == D${String(i)}`)
  t.is(codeOf(`D0 == x\n${chain.join('\n')}\nNext == x' = D20000`), 'TLA403')
})
