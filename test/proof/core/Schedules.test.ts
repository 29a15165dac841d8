import test from 'ava'
import { toWire } from './Program.ts'
import { scheduleCalls, SPECIAL_IDS } from './Schedules.ts'

const PLAIN_IDS = SPECIAL_IDS.map((_, k) => `s${k}`)

/** Replaces each special id with a plain one, and sorts the entries of each map. */
const normalized = (value: unknown): string =>
  JSON.stringify(toWire(value), (_key, part: unknown) => {
    if (typeof part === 'string') return PLAIN_IDS[SPECIAL_IDS.indexOf(part)] ?? part
    return Array.isArray(part) && part.every(Array.isArray) ? part.toSorted() : part
  })

test('the rules treat ids such as __proto__ and 10 like any other id', (t) => {
  for (let seed = 0; seed < 4; seed++) {
    const run = (ids: readonly string[]) => Array.from(scheduleCalls(seed, ids), normalized)
    t.deepEqual(run(SPECIAL_IDS), run(PLAIN_IDS), `seed ${seed}`)
  }
})
