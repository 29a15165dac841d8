import test from 'ava'
import { createSpecCache } from '../../../src/check/RaftModel.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { uncheckedRun } from '../../../src/fuzz/AdapterRun.ts'
import { headerOf } from '../../../src/fuzz/Transcript.ts'
import type { ActionName } from '../../../src/raft/Actions.ts'
import { attributedFailure, isExplained } from '../runner/Attribution.ts'
import { pySyncObj } from './Library.ts'

const specFor = createSpecCache(await raftSpecification())

test('an unusual quorum counts as a known bug only if a second membership change caused it', (t) => {
  const servers = ['s1', 's2', 's3', 's4']
  const log = [
    { term: 1, value: null },
    { term: 1, configuration: { voters: servers } },
  ]
  const isKnown = (commitIndex: number, action: ActionName): boolean => {
    const run = uncheckedRun(
      headerOf({ servers, options: ['SingleServerChanges'] }),
      [
        { server: 's1', state: { role: 'Leader', log, commitIndex } },
        { server: 's1', action },
      ],
      { kind: 'checked', names: ['committed-by-unusual-quorum'] },
    )
    return isExplained(pySyncObj, attributedFailure(pySyncObj, run, specFor(run.header)) ?? '')
  }
  t.true(isKnown(1, 'RemoveServer'))
  t.false(isKnown(2, 'RemoveServer'))
  t.false(isKnown(1, 'HandleAppendEntriesResponse'))
})
