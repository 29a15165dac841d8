import test from 'ava'
import { quotePath } from '../../src/cli/shellQuote.ts'

test('a path in a suggested command is neither an option nor several words', (t) => {
  t.deepEqual(['run.ndjson', '--adapter=x.ndjson', '-a b'].map(quotePath), [
    'run.ndjson',
    './--adapter=x.ndjson',
    "'./-a b'",
  ])
})
