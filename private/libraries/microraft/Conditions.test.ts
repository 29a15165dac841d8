import test from 'ava'
import { halfConfirmsRead } from './Conditions.ts'

test('an unconfirmed read has the known cause only if half of the voters confirmed its round', (t) => {
  const isKnown = (voters: readonly string[], readRound: number): boolean =>
    halfConfirmsRead({
      lines: [
        {
          server: 's1',
          message: { type: 'AppendEntriesResponse', source: 's2', term: 3, readRound },
          state: { configuration: { voters } },
          reads: { served: ['3.2'] },
        },
      ],
    })
  const four = ['s1', 's2', 's3', 's4']
  t.true(isKnown(four, 2))
  t.false(isKnown(four, 1))
  t.false(isKnown([...four, 's5'], 2))
})
