import test from 'ava'
import { sourceText } from '../../../src/tla/explain/SourceText.ts'
import { loadM } from '../Support.ts'

test('removing a long comment with a line separator does not take quadratic time', (t) => {
  const text = `1 + ${'\\*'.repeat(1_900_000)}\u2028a\n2`
  const specification = { ...loadM(''), sources: new Map([['M.tla', text]]) }
  const span = { file: 'M.tla', line: 1, column: 1, endLine: 2, endColumn: 2 }
  t.is(sourceText(specification, span), '1 + 2')
})
