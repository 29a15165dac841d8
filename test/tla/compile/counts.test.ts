/**
 * Checks state counts for small specifications that exercise branching, scoping, and lazy
 * evaluation. The expected counts come from TLC 2.18 with one worker:
 *
 *   java -cp tlatools-1.1.0.jar tlc2.TLC -workers 1 -config M.cfg M.tla
 */
import test from 'ava'
import { explore } from '../../../src/tla/Tla.ts'
import { sweep } from '../../Sweep.ts'
import { compileModel } from './compileModel.ts'

const models = [
  { name: 'Lazy', generated: 262, distinct: 12, depth: 4 },
  { name: 'Complete', generated: 128, distinct: 6, depth: 2 },
  { name: 'Recursion', generated: 1066, distinct: 105, depth: 10 },
  { name: 'Values', generated: 400, distinct: 32, depth: 3 },
  { name: 'Entered', generated: 303, distinct: 8, depth: 4 },
  { name: 'Captured', generated: 2035, distinct: 102, depth: 6 },
  { name: 'Slots', generated: 6569, distinct: 1644, depth: 14 },
  { name: 'Loops', generated: 337, distinct: 16, depth: 5 },
  { name: 'Primed', generated: 133, distinct: 20, depth: 4 },
  { name: 'Tested', generated: 31, distinct: 6, depth: 3 },
  { name: 'Asked', generated: 7, distinct: 2, depth: 2 },
]

for (const { name, ...counts } of sweep(models, 5)) {
  for (const memo of [false, true]) {
    test(`the state counts of ${name} match TLC ${memo ? 'with' : 'without'} memoization`, async (t) => {
      const result = explore(await compileModel(name), { memo })
      if (result._tag === 'Left') throw new Error(result.left.message)
      const { ending, generated, distinct, depth } = result.right.outcome
      t.is(ending._tag, 'Complete')
      t.deepEqual({ generated, distinct, depth }, counts)
    })
  }
}
