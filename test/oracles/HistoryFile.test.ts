import test from 'ava'
import { readHistory } from './HistoryFile.ts'
import { type Operation, operationText } from '../../src/sim/History.ts'

const done: Operation = {
  client: 1,
  invoke: 2,
  return: 3,
  operation: 'set',
  key: 'x',
  value: 'a',
  result: null,
}
const open: Operation = { client: 2, invoke: 4, return: null, operation: 'get', key: 'x' }

test('a history is read as it was written', (t) => {
  const text = [done, open].map((operation) => `${operationText(operation)}\n`).join('')
  t.deepEqual(readHistory('h', text), [done, open])
})

test('a history of which nothing is completed is refused', (t) => {
  t.throws(() => readHistory('h', ''), { message: /^h: 0 operations, none of which is completed/ })
  t.throws(() => readHistory('h', `${operationText(open)}\n`), {
    message: /^h: 1 operations, none/,
  })
})

test('what is no operation is refused with file and line', (t) => {
  const wrong: readonly (readonly [string, RegExp])[] = [
    ['{', /not JSON/],
    ['', /not JSON/],
    ['1', /"client"/],
    [JSON.stringify({ ...done, invoke: -1 }), /"invoke"/],
    [JSON.stringify({ ...done, operation: 'cas' }), /"operation"/],
    [JSON.stringify({ ...done, key: '' }), /"key"/],
    [JSON.stringify({ ...done, value: null }), /"value"/],
    [JSON.stringify({ ...done, return: 1 }), /"return"/],
    [JSON.stringify({ ...done, result: 1 }), /"result"/],
  ]
  for (const [line, expected] of wrong) {
    const error = t.throws(() => readHistory('h', `${operationText(done)}\n${line}\n`))
    t.regex(error.message, /^h:2: /)
    t.regex(error.message, expected)
  }
})
