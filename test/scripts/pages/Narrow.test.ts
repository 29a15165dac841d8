import test from 'ava'
import { narrowTla, narrowTypeScript } from '../../../scripts/pages/Narrow.ts'

test('a list of conjuncts stays aligned when its first line moves', (t) => {
  const text = 'LongName == /\\ first\n            /\\ somethingLonger'
  t.is(narrowTla(text, 22), 'LongName ==\n  /\\ first\n  /\\ somethingLonger')
  t.is(narrowTla(text, 40), text)
})

test('TypeScript line comments are rewrapped', (t) => {
  t.is(narrowTypeScript('  // one two three\n  // four', 16), '  // one two\n  // three four')
})
