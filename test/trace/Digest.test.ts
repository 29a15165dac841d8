import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import type { Json } from '../../src/raft/EncodedMachine.ts'
import type { AppliedState } from '../../src/raft/StateMachine.ts'
import { abridged, digestOf, hashOfJson } from '../../src/trace/Digest.ts'

const machineOf = (state: Json): AppliedState => ({ state, sessions: [] })

/** Returns JSON text with the keys of every object in descending order. */
const canonical = (value: unknown): string =>
  JSON.stringify(value, (_, item: unknown) =>
    typeof item === 'object' && item !== null && !Array.isArray(item)
      ? Object.fromEntries(Object.entries(item).sort(([a], [b]) => (a < b ? 1 : -1)))
      : item,
  )

/** Small values, so that successive states often have keys and children in common. */
const { json } = fc.letrec<{ json: Json }>((tie) => ({
  json: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom<Json>(null, true, 0, 1, '', '1', 'null', '[]'),
    fc.array(tie('json'), { maxLength: 3 }),
    fc.dictionary(fc.constantFrom('0', '1', 'length', '__proto__'), tie('json')),
  ),
}))

testProp(
  'a digest does not depend on earlier states or on the order of keys',
  [fc.array(json, { minLength: 2 })],
  (t, values) => {
    let earlier = machineOf(null)
    for (const [k, value] of values.entries()) {
      const machine = machineOf([value, values.slice(0, k), { kept: values[k >> 1] ?? null }])
      const restored = JSON.parse(canonical(machine)) as AppliedState
      t.is(digestOf(machine, earlier), digestOf(restored))
      earlier = machine
    }
  },
)

test('different states have different digests', async (t) => {
  const states = [
    ...(await fc.sample(json, { seed: 1, numRuns: 3000 })),
    ...Array.from({ length: 10_000 }, (_, k) => ({ a: k % 100, b: Math.floor(k / 100) })),
  ]
  const digests = states.map((state) => digestOf(machineOf(state)))
  t.is(new Set(digests).size, new Set(states.map(canonical)).size)
})

test('a digest covers the sessions', (t) => {
  const session = { clientId: 1, sequenceNum: 1, response: 'x', lastIndex: 2 }
  t.not(
    digestOf({ state: null, sessions: [session] }),
    digestOf({ state: null, sessions: [{ ...session, response: 'y' }] }),
  )
})

test('an undefined property is absent, as it is after a snapshot is read back', (t) => {
  const earlier = machineOf({ a: 1, b: 2 })
  digestOf(earlier)
  const state: unknown = { a: 1, b: undefined }
  t.is(digestOf(machineOf(state as Json), earlier), digestOf(machineOf({ a: 1 })))
})

test('a digest does not read the parts of the state that it has already seen', (t) => {
  let reads = 0
  const shared = {
    get value() {
      return ++reads
    },
  }
  const earlier = machineOf([shared])
  digestOf(earlier)
  digestOf(machineOf(['moved', shared]), earlier)
  t.is(reads, 1)
})

testProp('hashOfJson is the hash that a digest shows', [fc.array(fc.jsonValue())], (t, value) => {
  t.is(abridged(value), `#${hashOfJson(value).toString(16)}`)
})

test('abridged values survive JSON, and different ones stay different', (t) => {
  const values = [null, NaN, Infinity, 2n ** 60n, 0, false, '', 'x'.repeat(33), []].map((value) =>
    abridged(value),
  )
  t.deepEqual(JSON.parse(JSON.stringify(values)), values)
  t.is(new Set(values).size, values.length)
  t.is(abridged(), null)
})
