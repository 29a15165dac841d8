import test from 'ava'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { halfConfirmsRead } from './Conditions.ts'
import { microRaft } from './Library.ts'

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

const BEGUN: TraceLine = { server: 's1', reads: { begun: ['3.2'] } }

const servedAfter = (readRound: number): TraceLine => ({
  server: 's1',
  message: { type: 'AppendEntriesResponse', source: 's2', term: 3, readRound },
  state: { configuration: { voters: ['s1', 's2', 's3', 's4'] } },
  reads: { served: ['3.2'] },
})

test('the response to a snapshot counts toward the half only if the snapshot arrived during the read', (t) => {
  const snapshot: TraceLine = { server: 's2', message: { type: 'InstallSnapshotRequest', term: 3 } }
  t.true(halfConfirmsRead({ lines: [BEGUN, snapshot, servedAfter(0)] }))
  t.false(halfConfirmsRead({ lines: [snapshot, BEGUN, servedAfter(0)] }))
})

test('an unconfirmed read is accepted only if half of an unchanged set of voters confirmed it', (t) => {
  const isAccepted = (...lines: readonly TraceLine[]) =>
    microRaft.acceptedIf?.['ServeRead.unconfirmed']?.(lines)
  t.true(isAccepted(BEGUN, servedAfter(2)))
  t.false(isAccepted(BEGUN, servedAfter(1)))
  t.false(isAccepted({ server: 's1', action: 'RemoveServer' }, BEGUN, servedAfter(2)))
})
