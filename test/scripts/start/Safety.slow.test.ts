/** Tests that `npm start` and `conform` report a mistake that the specification and the core share. */
import { basename } from 'node:path'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { mutants } from '../../../scripts/mutants/mutants.ts'
import { DEFAULT_RUNS } from '../../../scripts/start.ts'
import { checkSafety, exploreSafetyModel } from '../../../scripts/start/Safety.ts'
import { NOT_RUN, showSummary } from '../../../scripts/start/Summary.ts'
import { nodeIo } from '../../../src/cli/io/nodeIo.ts'
import { conform } from '../../../src/conform/conform.ts'
import type { Rules } from '../../../src/raft/Actions.ts'
import {
  type ConformanceReport,
  conformanceToJson,
  showConformance,
} from '../../../src/report/Conformance.ts'
import { FAILURE_HEIGHT } from '../../../src/report/Screen.ts'
import { memoryIo } from '../../cli/memoryIo.ts'
import { makeModels } from '../../mutants/Kill.ts'
import { specMutants } from '../../mutants/Spec.ts'
import type { SpecMutant } from '../../mutants/SpecMutant.ts'
import { replaceOnce } from '../../oracles/Variant.ts'
import type { Edit } from '../../spec/loadModel.ts'

type Mistake = Pick<SpecMutant, 'module' | 'passage' | 'replacement'>

const editOf =
  ({ module, passage, replacement }: Mistake): Edit =>
  (file, text) =>
    file === module ? replaceOnce(text, passage, replacement) : text

const named = <A extends { readonly name: string }>(all: readonly A[], name: string): A => {
  const found = all.find((mutant) => mutant.name === name)
  if (found === undefined) throw new Error(`there is no mutant ${name}`)
  return found
}

const NO_RUNS: ConformanceReport = {
  models: [],
  never: [],
  neverInRandomRuns: [],
  seconds: 0,
  workers: 1,
}

const checkModel = async (model: string, edit: Edit, report = NO_RUNS) => {
  const { readText, listDirectory, packageRoot } = nodeIo()
  const readEdited = async (path: string) =>
    E.map((text: string) => edit(basename(path), text))(await readText(path))
  const { io } = memoryIo({}, { packageRoot, listDirectory, readText: readEdited })
  return checkSafety(report, [await exploreSafetyModel(io, model)])
}

/** For each model, mistakes that show that it is not vacuous, and the property that each violates. */
const MISTAKES: readonly (readonly [title: string, Mistake, property: string, model: string])[] = [
  [
    'only the latest request counts as a duplicate',
    {
      module: 'StateMachine.tla',
      passage: 'entry.sequenceNum <= before',
      replacement: 'entry.sequenceNum = before',
    },
    'AppliedOnce',
    'SessionRetries',
  ],
  [
    'one success acknowledges all entries in flight',
    named(specMutants, 'SuccessCoversEntriesInFlight'),
    'ReplicatedIsStored',
    'PipelinedRequests',
  ],
  [
    'a snapshot omits the configuration',
    named(specMutants, 'SnapshotKeepsPreviousConfiguration'),
    'SnapshotSafety',
    'SnapshotToLearner',
  ],
  [
    'the old voters elect a leader in a joint configuration',
    {
      module: 'LeaderElection.tla',
      passage: 'IsQuorum(votesGranted[i], ConfigurationOf(i))',
      replacement: 'IsMajority(votesGranted[i], ConfigurationOf(i).voters)',
    },
    'LeaderCompleteness',
    'JointQuorums',
  ],
  [
    'a transfer skips the up-to-date check',
    named(specMutants, 'TransferSkipsLogCheck'),
    'LeaderCompleteness',
    'AbortedTransfer',
  ],
  [
    'a learner confirms a read round',
    {
      module: 'ReadIndex.tla',
      passage: 'IsQuorum({i} \\cup readAcks[i], ConfigurationOf(i))',
      replacement: '(1 + Cardinality(readAcks[i])) * 2 > Cardinality(ConfigurationOf(i).voters)',
    },
    'ReadsAreCurrent',
    'ReadsWithLearner',
  ],
  [
    'an aborted transfer allows leases again',
    {
      module: 'LeadershipTransfer.tla',
      passage: `![i] = Nil]
  /\\ UNCHANGED <<messages, persistentVars, snapshotVars, role, heardFromLeader, commitVars,
                 candidateVars, nextIndex, matchIndex, snapshotOffset, roundEnd, readVars>>`,
      replacement: `![i] = Nil]
  /\\ leaseWindow' = [leaseWindow EXCEPT ![i] = IF @ = "GivenUp" THEN "Closed" ELSE @]
  /\\ UNCHANGED <<messages, persistentVars, snapshotVars, role, heardFromLeader, commitVars,
                 candidateVars, nextIndex, matchIndex, snapshotOffset, roundEnd, readRound,
                 readIndex, readAcks>>`,
    },
    'LeaseIsExclusive',
    'LeaseHandover',
  ],
]

for (const [title, mistake, property, model] of MISTAKES)
  test.serial(`the specification is unsafe if ${title}`, async (t) => {
    t.like(await checkModel(model, editOf(mistake)), {
      status: 'UNSAFE',
      evidence: `the specification violates ${property} in model ${model}`,
    })
  })

test.serial('a model fails if it omits a property or never takes its action', async (t) => {
  const withEdit = (passage: string, replacement: string) =>
    checkModel('SessionRetries', editOf({ module: 'SessionRetries.cfg', passage, replacement }))
  t.like(await withEdit('LogMatching', ''), {
    status: 'FAILED',
    evidence: 'the model SessionRetries does not check LogMatching',
  })
  t.like(await withEdit('MaxLog = 3', 'MaxLog = 0'), {
    status: 'FAILED',
    evidence: 'the model SessionRetries never takes SessionRequest',
  })
})

/** Compares as many random runs of a model as a default `npm start` does. */
const compareRuns = async (edit?: Edit, rules: Rules = {}): Promise<ConformanceReport> => {
  const result = conform(await makeModels(edit, DEFAULT_RUNS)('RandomSnapshots'), { rules })
  if (E.isLeft(result)) throw new Error(result.left)
  return { ...NO_RUNS, models: [{ result: result.right, seconds: 0, failures: [] }] }
}

test.serial('random runs alone are inconclusive, and name the unevaluated rules', async (t) => {
  const { status, details } = checkSafety(await compareRuns(), [])
  t.is(status, 'inconclusive')
  t.regex(details.join(' '), /Evaluated: .*ReadFreshness.*Never evaluated: .*QuorumOverlap/)
})

test.serial('the result names each option that no model or random run enables', async (t) => {
  const { evidence } = await checkModel('PipelinedRequests', (_, text) => text, await compareRuns())
  t.regex(evidence, /^not checked with PreVote, .*LeaseRead/m)
  // The model enables the first of these, and the runs enable the second.
  t.notRegex(evidence, /Pipelining|Compaction/)
})

test.serial(
  'a vote that ignores the log length on both sides is unsafe, not a mismatch',
  async (t) => {
    const report = await compareRuns(
      editOf({
        module: 'LeaderElection.tla',
        passage: 'm.lastLogIndex >= LastIndex(i)',
        replacement: 'm.lastLogIndex >= 0',
      }),
      named(mutants, 'UpToDateByTermAlone').replaces,
    )
    const lines = showConformance(report, { files: new Map(), verbose: false })
    t.is(lines[0], 'UNSAFE: the specification violates ElectionRestriction.')
    t.regex(lines.join('\n'), /^Counterexample \(model RandomSnapshots, seed \d+, [^]*^> +\d+\. /m)
    t.notRegex(lines.join('\n'), /mismatch/i)
    t.true(lines.length <= FAILURE_HEIGHT)
    t.is(conformanceToJson(report).verdict, 'unsafe')

    const staleVector = {
      source: 'vector 5.4.1/1',
      mismatch: { what: 'the vector differs', steps: [], action: { action: 'Timeout', i: 's1' } },
    } as const
    const checks = {
      safety: checkSafety(report, []),
      reducer: NOT_RUN,
      traces: NOT_RUN,
      replay: NOT_RUN,
    }
    const summary = showSummary(report, [staleVector], checks).join('\n')
    t.regex(
      summary,
      /^Safety \S+ +UNSAFE +the specification violates ElectionRestriction in model/m,
    )
    t.notRegex(summary, /FAILED/)
  },
)
