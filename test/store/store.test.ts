/** The limits that keep the example store running, whatever its clients send. */
import { crc32 } from 'node:zlib'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { getValue, store, type StoreWrite } from '../../examples/store/Store.ts'
import { createWriter } from '../../examples/store/Writer.ts'

const LONGEST = '\x01'.repeat(16_384)
const keys = (length: number): string[] => Array.from({ length }, (_, k) => `key${k}`)
const setLongest = (key: string): StoreWrite => ['set', key, LONGEST]

test('an append beyond the longest value is rejected, and the other writes take effect', (t) => {
  const { state, response } = store.apply(store.initial, [
    setLongest('a'),
    ['append', 'a', 'x'],
    ['append', 'b', 'x'],
  ])
  t.deepEqual(response, [null, { rejected: 'ValueTooLong' }, null])
  t.true(store.codecs.response.is(response))
  t.deepEqual([getValue(state, 'a'), getValue(state, 'b')], [LONGEST, 'x'])
})

test('a response, which a session keeps, has only the length of a long value', (t) => {
  const value = 'x'.repeat(1024)
  const { response } = store.apply(store.initial, [
    ['set', 'a', value],
    ['append', 'a', 'x'],
    ['delete', 'a', ''],
  ])
  t.deepEqual(response, [null, value, 1025])
  t.true(store.codecs.response.is(response))
})

test('keys with colliding hashes are rejected once their bucket is full, until one is deleted', (t) => {
  const [first = '', ...others] = keys(50_000).filter((key) => crc32(key) % 1024 === 0)
  const { state, response } = store.apply(store.initial, [first, ...others].map(setLongest))
  t.deepEqual(response.slice(14, 16), [null, { rejected: 'StoreFull' }])
  const retry = store.apply(state, [['delete', first, ''], setLongest(others.at(-1) ?? '')])
  t.deepEqual(retry.response, [LONGEST.length, null])
})

test('a state splits into small, valid chunks that merge into the same state', (t) => {
  for (const count of [0, 1, 100]) {
    const { state } = store.apply(store.initial, keys(count).map(setLongest))
    const chunks = store.chunks?.split(state) ?? []
    t.true(
      chunks.every((chunk) => store.codecs.state.is(chunk) && JSON.stringify(chunk).length < 2e6),
    )
    t.deepEqual(store.chunks?.merge(chunks), state)
  }
})

test('writes are rejected while too many are waiting, and accepted again afterward', async (t) => {
  const writer = createWriter({
    propose: (writes) => Promise.resolve(E.right(writes.map(() => null))),
  })
  const results = await Promise.all(keys(5000).map((key) => writer(['set', key, ''])))
  t.is(results.filter(E.isRight).length, 4096)
  t.like(results.at(-1), { left: { _tag: 'Rejected', reason: 'Overloaded' } })
  t.deepEqual(await writer(['set', 'a', '']), E.right(null))
})
