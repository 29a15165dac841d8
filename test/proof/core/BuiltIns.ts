/** Edge cases for the built-in functions of `Js.lean` and `Libraries.lean`. */
import { tailRec } from 'fp-ts/lib/ChainRec.js'
import { left, right } from 'fp-ts/lib/Either.js'
import { isPositiveInteger, isServerId } from '../../../src/raft/Validation.ts'
import type { ComparedCall } from './Program.ts'

const ARRAYS = [[], [0], [-1], [0, 1, 2], [2, 1, 0], [5, 6, 7, 8]]
const POSITIONS = [-(2 ** 40), -5, -4, -3, -1, -0, 0, 1, 2, 3, 4, 5, 2 ** 40]

const KEYS = [
  'b',
  'a',
  'B',
  'ab',
  '',
  '~',
  '!',
  '"',
  '\\',
  '\u00e9',
  '\uffff',
  'constructor',
  '__proto__',
  'toString',
  'length',
  // Array indexes, and keys that only resemble them.
  '10',
  '9',
  '0',
  '2147483648',
  '4294967294',
  '4294967295',
  '4294967296',
  '01',
  '00',
  '-0',
  '-1',
  '+1',
  '1.0',
  '1e1',
  '1_0',
  '0x1',
  ' 1',
]

function* arrayCalls(array: readonly number[]): Generator<ComparedCall> {
  yield {
    name: 'Js.everyIndexed (p := (· ≥ ·))',
    args: [array],
    result: array.every((element, k) => element >= k),
  }
  for (const k of POSITIONS) {
    yield {
      name: '(fun a n => Js.findIndex a fun x k => x + k > n)',
      args: [array, k],
      result: array.findIndex((element, position) => element + position > k),
    }
    yield { name: 'Js.index', args: [array, k], result: array[k] ?? null }
    yield { name: 'Js.elementAt', args: [array, k], result: array.at(k) ?? null }
    yield { name: 'Js.sliceFrom', args: [array, k], result: array.slice(k) }
    for (const stop of POSITIONS)
      yield { name: 'Js.slice', args: [array, k, stop], result: array.slice(k, stop) }
  }
}

function* keyCalls(keys: readonly string[]): Generator<ComparedCall> {
  const entries = keys.map((key, k) => [key, k] as const)
  const map = Object.fromEntries(entries)
  yield { name: 'Js.keys', args: [entries], result: Object.keys(map) }
  yield { name: 'Js.values', args: [entries], result: Object.values(map) }
  for (const key of KEYS) {
    const repeated = [key, ...keys.toReversed(), 'a', key]
    yield { name: 'Js.distinct', args: [repeated], result: [...new Set(repeated)] }
    yield { name: 'Js.sorted', args: [repeated], result: repeated.toSorted() }
    yield {
      name: 'Js.set',
      args: [entries, key, -1],
      result: Object.entries({ ...map, [key]: -1 }),
    }
    const more = repeated.map((each, k) => [each, 100 + k] as const)
    yield {
      name: 'Js.merge',
      args: [entries, more],
      result: Object.entries({ ...map, ...Object.fromEntries(more) }),
    }
    // An inherited value is unknown in Lean, so only the list of inherited keys is compared.
    if (Object.hasOwn(map, key) || !(key in map))
      yield { name: 'Js.get', args: [entries, key], result: map[key] ?? null }
  }
}

function* libraryCalls(): Generator<ComparedCall> {
  for (const array of [...ARRAYS, [9, 10, -1, 9, 2 ** 48, -2, 100]])
    yield { name: 'Js.descending', args: [array], result: array.toSorted((a, b) => b - a) }
  for (const id of [...KEYS, 'a\n', '\u007f', '\u{1f600}', 'a'.repeat(255), 'a'.repeat(256)])
    yield { name: 'Js.isServerId', args: [id], result: isServerId(id) }
  for (const n of [-1, 0, 1, 2 ** 48, 2 ** 48 + 1])
    yield { name: 'Js.isPositiveInteger', args: [n], result: isPositiveInteger(n) }
  for (const start of [0, 1, 101])
    yield {
      name: 'Js.tailRec (fun n => if n > 0 then .inl (n - 3) else .inr (n - 1))',
      args: [start],
      result: tailRec(start, (n) => (n > 0 ? left(n - 3) : right(n - 1))),
    }
}

export function* builtInCalls(): Generator<ComparedCall> {
  yield* libraryCalls()
  for (const array of ARRAYS) yield* arrayCalls(array)
  for (const keys of [[], ['b', '10', '__proto__', '9'], KEYS, KEYS.toReversed()])
    yield* keyCalls(keys)
  yield {
    name: 'Js.sorted Js.inheritedKeys',
    args: [],
    result: Object.getOwnPropertyNames(Object.prototype).toSorted(),
  }
}
