import test from 'ava'
import { createSpecCache } from '../../../src/check/RaftModel.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { uncheckedRun } from '../../../src/fuzz/AdapterRun.ts'
import { headerOf } from '../../../src/fuzz/Transcript.ts'
import type { OptionName } from '../../../src/raft/Constants.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import { dragonboat } from '../dragonboat/Library.ts'
import { raftRs } from '../raft-rs/Library.ts'
import { attributedFailure, isExplained } from '../runner/Attribution.ts'
import type { Library } from '../runner/Library.ts'
import { etcd } from './Library.ts'

const specFor = createSpecCache(await raftSpecification())

const servers = ['s1', 's2', 's3']
const member = { currentTerm: 1, commitIndex: 2, configuration: { voters: servers } }

/** The differences from a run in which s2 is down, and the new voter s3 ignores leader s1. */
interface Variation {
  readonly symptom?: 'no-command' | 'no-commit' | 'member-lags'
  readonly options?: readonly OptionName[]
  readonly down?: readonly string[]
  readonly s2?: ObservedState
  readonly s3?: ObservedState
}

const isKnown = (library: Library, variation: Variation): boolean => {
  const { symptom = 'no-commit', options = [], down = ['s2'], s2, s3 } = variation
  const run = uncheckedRun(
    headerOf({ servers, options }),
    [
      { server: 's1', state: { ...member, role: 'Leader' } },
      { server: 's2', state: { ...member, ...s2 } },
      { server: 's3', state: { currentTerm: 2, configuration: { voters: ['s1', 's2'] }, ...s3 } },
    ],
    { kind: 'stuck', symptom, why: '', phases: [{ down, cut: [], line: 2 }] },
  )
  return isExplained(library, attributedFailure(library, run, specFor(run.header)) ?? '')
}

const OTHER_STALLS: Readonly<Record<string, Variation>> = {
  'the leader has a quorum without the new voter': { down: [] },
  'another member lags too': { symptom: 'member-lags', down: [], s2: { commitIndex: 1 } },
  'the leader accepts no command': { symptom: 'no-command' },
  'the new voter is down': { down: ['s3'] },
  'the new voter is in the term of the leader': { s3: { currentTerm: 1 } },
  'the new voter could campaign': { s3: { configuration: member.configuration } },
  'the new voter must respond': { options: ['CheckQuorum'] },
}

for (const library of [etcd, dragonboat, raftRs])
  test(`a search of ${library.name} recognizes an ignored leader, and no similar stall`, (t) => {
    t.true(isKnown(library, {}))
    t.true(isKnown(library, { symptom: 'member-lags', down: [] }))
    for (const [name, variation] of Object.entries(OTHER_STALLS))
      t.false(isKnown(library, variation), name)
  })
