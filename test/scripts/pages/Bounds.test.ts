import test from 'ava'
import { boundsTable } from '../../../scripts/pages/Bounds.ts'
import { smallModel } from '../../spec/smallModel.ts'

const bounds = (terms: number) => `MaxTerm = ${terms} MaxLog = 3 MaxMessages = 4 MaxCopies = 5`

const files: Readonly<Record<string, string>> = {
  'spec/models/expected.json': JSON.stringify({ Long: {}, Short: {}, Other: {} }),
  'spec/models/safety/Long.cfg': smallModel(bounds(10)),
  'spec/models/safety/Short.cfg': smallModel(bounds(9)),
  'spec/models/conformance/Other.cfg': smallModel(bounds(9)),
}

test('the table has the range of each bound in each directory that has models', (t) => {
  t.deepEqual(
    boundsTable((file) => files[file])
      .split('\n')
      .slice(3),
    [
      '| `spec/models/conformance` | 1 | 2 | 9 | 3 | 4 | 5 |',
      '| `spec/models/safety` | 2 | 2 | 9–10 | 3 | 4 | 5 |',
      '',
    ],
  )
})
