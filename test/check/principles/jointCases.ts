/** The test cases for the catalog's entries about membership changes with JointConsensus. */
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import {
  act,
  append,
  type DeviationCase,
  COMMITTED,
  ELECTED,
  entry,
  propose,
  replicate,
} from './traceLines.ts'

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
/** Returns the lines in which s2 stores the entry at `index` and s1 commits it. */
const commitWithS2 = (index: number) =>
  replicate(append('s2', [index - 1, index > 1 ? 1 : 0], [{ term: 1 }], index - 1), {
    commitIndex: index,
  })
const REPEAT = changeTo('s1', 's2', 's3')

/** The cases of `committed-by-previous-voters` with JointConsensus. */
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
  'configuration-repeated': [
    { header, before: ELECTED, benign: [REPEAT], nearMiss: [changeTo('s1', 's2'), REPEAT] },
  ],
  'change-by-non-voter': [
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
  'removed-voters-kept-as-learners': [
    {
      header,
      before: JOINT,
      benign: [endChange(['s2'], ['s1', 's3'])],
      nearMiss: [endChange(['s1'], ['s2', 's3'])],
    },
    {
      variant: 'without their earlier catch-up rounds',
      header: { options: ['JointConsensus', 'CatchUp'], initialVoters: ['s1', 's2'] },
      before: [
        ...ELECTED,
        changeLearner('AddLearner', 's3'),
        ...commitWithS2(1),
        { ...act('s1', 'StartRound'), args: { j: 's3' } },
        ...replicate(append('s3', [0, 0], [{ term: 1 }], 1)),
        changeTo('s1', 's2', 's3'),
        ...commitWithS2(2),
        endChange(['s1', 's2', 's3']),
        ...commitWithS2(3),
        changeTo('s1', 's2'),
        ...commitWithS2(4),
        endChange(['s1', 's2'], ['s3']),
      ],
      benign: commitWithS2(5),
      nearMiss: [...commitWithS2(5), changeTo('s1', 's2', 's3')],
    },
  ],
  'joint-change-ended-in-transfer': [
    {
      header: { options: ['JointConsensus', 'LeadershipTransfer'] },
      before: [...JOINT, { ...act('s1', 'TransferLeadership'), args: { j: 's2' } }],
      benign: [act('s1', 'AppendNewConfiguration', { lastLogIndex: 2, transferTarget: 's2' })],
      nearMiss: [endChange(['s1'])],
    },
  ],
} satisfies Record<string, readonly DeviationCase[]>
