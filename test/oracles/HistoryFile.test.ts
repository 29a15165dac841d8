import test from 'ava'
import { readHistory } from './HistoryFile.ts'
import { type ClientOperation, formatOperation } from '../../src/sim/History.ts'

const done: ClientOperation = {
  client: 1,
  invoke: 2,
  return: 3,
  operation: 'set',
  key: 'x',
  value: 'a',
  result: null,
}
const open: ClientOperation = { client: 2, invoke: 4, return: null, operation: 'get', key: 'x' }

test('readHistory parses the operations that formatOperation writes', (t) => {
  const text = [done, open].map((operation) => `${formatOperation(operation)}\n`).join('')
  t.deepEqual(readHistory('h', text), [done, open])
})

test('readHistory rejects a history with no completed operations', (t) => {
  t.throws(() => readHistory('h', ''), { message: /^h: .*no operation completed \(0 invoked\)/ })
  t.throws(() => readHistory('h', `${formatOperation(open)}\n`), {
    message: /^h: .*no operation completed \(1 invoked\)/,
  })
})

test('readHistory reports the file and line of an invalid operation', (t) => {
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
    const error = t.throws(() => readHistory('h', `${formatOperation(done)}\n${line}\n`))
    t.regex(error.message, /^h:2: /)
    t.regex(error.message, expected)
  }
})
