import test from 'ava'
import { sameObserved } from '../../src/fuzz/sameObserved.ts'
import { hasNoEffect } from '../../src/fuzz/Transcript.ts'

test('a step has no effect if it only reorders keys and servers', (t) => {
  const before = { nextIndex: { s2: 1, s3: 2 }, configuration: { voters: ['s1', 's2'] } }
  const after = { configuration: { voters: ['s2', 's1'] }, nextIndex: { s3: 2, s2: 1 } }
  t.true(hasNoEffect({ state: before, sent: [] }, { state: after, sent: [] }))
})

test('the order of entries, a repeated server and a missing field are differences', (t) => {
  t.false(sameObserved([{ term: 1 }, { term: 2 }], [{ term: 2 }, { term: 1 }]))
  t.false(sameObserved(['s1', 's1', 's2'], ['s1', 's2', 's2']))
  t.false(sameObserved({}, { votedFor: null }))
  t.false(sameObserved({ s2: 1, s3: 2 }, { s3: 1, s2: 2 }))
})

test('an undefined field is the same as a missing field', (t) => {
  t.true(sameObserved([{ term: 1, value: undefined }], [{ term: 1 }]))
})

test('keys that name properties of Object.prototype are compared as data', (t) => {
  for (const key of ['constructor', 'valueOf', 'toString', '__proto__']) {
    t.true(sameObserved({ [key]: { term: 1 } }, { [key]: { term: 1 } }), key)
    t.false(sameObserved({ [key]: { term: 1 } }, { [key]: { term: 2 } }), key)
    t.false(sameObserved({ [key]: {} }, {}), key)
  }
})
