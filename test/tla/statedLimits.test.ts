import test from 'ava'
import { MAX_SET_SIZE } from '../../src/tla/compile/Base.ts'
import * as tla from '../../src/tla/syntax/Limits.ts'
import { maximumNumber } from '../../src/tla/syntax/Literals.ts'
import { MODEL_LIMITS, STATED_SET_SIZE } from '../docs/InputLimits.ts'

test('the reference states the limits that the model checker has', (t) => {
  t.deepEqual(
    MODEL_LIMITS,
    Object.entries({
      'Characters in a file': tla.maximumTextLength,
      'Nesting depth of expressions and sets': tla.maximumDepth,
      'Nesting depth of brackets': tla.maximumBrackets,
      'Nesting depth of bulleted lists': tla.maximumJunctions,
      Modules: tla.maximumModules,
      'Integer literal in a module': maximumNumber,
      'Seconds to parse a module': tla.defaultParseTimeoutMs / 1000,
    }),
  )
  t.is(STATED_SET_SIZE, MAX_SET_SIZE)
})
