/** Safe deviations in membership changes with JointConsensus. */
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import {
  act,
  append,
  type Behavior,
  type DeviationCase,
  COMMITTED,
  ELECTED,
  entry,
  propose,
  replicate,
} from './TraceLines.ts'

const header = { options: ['JointConsensus'] } as const

type Servers = readonly string[]

const configuration = (voters: Servers, learners: Servers = []) => ({
  configuration: { voters, newVoters: [], learners },
})
const changeTo = (...newVoters: Servers): TraceLine => ({
  ...act('s1', 'ChangeConfiguration'),
  args: { newVoters },
})
const endChange = (voters: Servers, learners?: Servers) =>
  act('s1', 'AppendNewConfiguration', configuration(voters, learners))
const commit = (commitIndex: number) => act('s1', 'AdvanceCommitIndex', { commitIndex })
const changeLearner = (action: 'AddLearner' | 'RemoveLearner', j: string): TraceLine => ({
  ...act('s1', action),
  args: { j },
})

/** s1 has committed the joint configuration of a change to s2 alone. */
const JOINT = [
  ...ELECTED,
  changeTo('s2'),
  ...replicate(append('s2', [0, 0], [{ term: 1 }]), { commitIndex: 1 }),
]
/** s1 has also appended the new configuration. */
const LEAVING = [...JOINT, endChange(['s2'])]
const COMMIT_NEW = replicate(append('s2', [1, 1], [{ term: 1 }], 1), { commitIndex: 2 })
const REPEAT = changeTo('s1', 's2', 's3')

/** Commits by the previous voters, with JointConsensus. */
export const JOINT_COMMIT_CASES: readonly DeviationCase[] = [
  {
    variant: 'before a joint configuration',
    header,
    before: [
      ...COMMITTED,
      propose('s1'),
      changeTo('s3'),
      ...replicate(append('s2', [2, 1], [entry(1), { term: 1 }], 2)),
    ],
    benign: [commit(3)],
    nearMiss: [commit(4)],
  },
]

export const JOINT_CASES = {
  'configuration repeated': {
    benign: ['entry-appended'],
    cases: [
      { header, before: ELECTED, benign: [REPEAT], nearMiss: [changeTo('s1', 's2'), REPEAT] },
    ],
  },
  'change by non-voter': {
    benign: ['entry-appended'],
    cases: [
      {
        header,
        before: LEAVING,
        benign: [...COMMIT_NEW, changeTo('s2', 's3')],
        nearMiss: [changeTo('s2', 's3')],
      },
      {
        variant: 'without CatchUp',
        header,
        before: [...LEAVING, ...COMMIT_NEW],
        benign: [changeTo('s2', 's3')],
        nearMissHeader: { options: ['JointConsensus', 'CatchUp'] },
      },
      {
        variant: 'of the learners',
        header,
        before: [...LEAVING, ...COMMIT_NEW],
        benign: [
          changeLearner('AddLearner', 's3'),
          ...replicate(append('s2', [2, 1], [{ term: 1 }], 2), { commitIndex: 3 }),
          changeLearner('RemoveLearner', 's3'),
        ],
        nearMiss: [changeLearner('RemoveLearner', 's2')],
      },
    ],
  },
  'removed voters kept as learners': {
    benign: ['entry-appended'],
    cases: [
      {
        header,
        before: JOINT,
        benign: [endChange(['s2'], ['s1', 's3'])],
        nearMiss: [endChange(['s1'], ['s2', 's3'])],
      },
    ],
  },
  'joint change ended in transfer': {
    benign: ['entry-appended'],
    cases: [
      {
        header: { options: ['JointConsensus', 'LeadershipTransfer'] },
        before: [...JOINT, { ...act('s1', 'TransferLeadership'), args: { j: 's2' } }],
        benign: [act('s1', 'AppendNewConfiguration', { lastLogIndex: 2, transferTarget: 's2' })],
        nearMiss: [endChange(['s1'])],
      },
    ],
  },
} satisfies Record<string, Behavior>
