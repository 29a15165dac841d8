import test from 'ava'
import {
  answerAt,
  answerIf,
  answeringClients,
  type ClientAnswer,
} from '../../../scripts/mutants/faultyApplications.ts'
import type { GallerySubject } from '../../../src/fuzz/gallery/GalleryBug.ts'
import { NO_RESULTS, resultBugs } from '../../../src/fuzz/gallery/Results.ts'
import { coreSubject, outcomesFor } from './coreSubject.ts'
import { commandOf } from '../../../src/trace/Requests.ts'

const NAMES = resultBugs.map(({ name }) => name)

const answering = (mistake?: ClientAnswer, correct?: ClientAnswer): GallerySubject =>
  coreSubject({ application: answeringClients(mistake, correct) })

test('an adapter that reports no result is not tested', async (t) => {
  const withoutField = coreSubject({ application: () => (_event, forward) => forward() })
  for (const subject of [withoutField, answering(() => 'unknown')])
    t.deepEqual(new Set(await outcomesFor(subject, ...NAMES)), new Set([NO_RESULTS]))
})

test('answering at the commit, or giving up on a client after stepping down, is correct', async (t) => {
  const givingUp: ClientAnswer = ({ state }) => (state.role === 'Leader' ? undefined : 'unknown')
  for (const subject of [answering(undefined, answerAt('commitIndex')), answering(givingUp)])
    t.deepEqual(new Set(await outcomesFor(subject, ...NAMES)), new Set(['not affected']))
})

const OTHER_MISTAKES: readonly (readonly [string, string, ClientAnswer])[] = [
  [
    'reports success in a new term while it still has the entry',
    'SuccessBeforeCommit',
    answerIf('succeeded', ({ state, entry }) => state.role !== 'Leader' && entry === 'own'),
  ],
  [
    'answers every client when it commits one command',
    'SuccessBeforeCommit',
    answerIf('succeeded', ({ state: { commitIndex = 0 } }) => commitIndex > 1),
  ],
  [
    'answers by index, but only as a leader',
    'SuccessForReplacedEntry',
    ({ state: { role, lastApplied = 0 }, index }) =>
      role === 'Leader' && index <= lastApplied ? 'succeeded' : undefined,
  ],
  [
    'reports success for a command that a snapshot covers',
    'SnapshotDecidesWaitingCommand',
    answerIf('succeeded', ({ entry }) => entry === 'compacted'),
  ],
  [
    'fails its waiting commands when it compacts its own log',
    'SnapshotDecidesWaitingCommand',
    answerIf(
      'failed',
      ({ state }) => state.role === 'Leader' && (state.snapshot?.lastIncludedIndex ?? 0) > 0,
    ),
  ],
]

for (const [mistake, bug, answer] of OTHER_MISTAKES)
  test(`a server that ${mistake} is affected by ${bug}`, async (t) => {
    const ownEntriesOnly: ClientAnswer = (waiter) =>
      waiter.entry === 'own' ? answerAt('lastApplied')(waiter) : undefined
    t.deepEqual(await outcomesFor(answering(answer, ownEntriesOnly), bug), ['affected'])
  })

for (const trigger of [
  'HandleAppendEntriesRequest',
  'HandleAppendEntriesResponse',
  'HandleRequestVoteRequest',
  'QuorumContactLapsed',
])
  test(`a leader that reports failure only if ${trigger} deposes it is affected`, async (t) => {
    let action = ''
    const application = answeringClients(({ state }) => {
      if (state.role === 'Leader') return undefined
      return action === trigger ? 'failed' : 'unknown'
    })
    const options = trigger === 'QuorumContactLapsed' ? (['CheckQuorum'] as const) : []
    const { begin, ask } = coreSubject({ application }, options)
    const noting: GallerySubject['ask'] = (input) => {
      action = input.action
      return ask(input)
    }
    t.deepEqual(await outcomesFor({ begin, ask: noting }, 'FailureOnSteppingDown'), ['affected'])
  })

test('an adapter that reports only failures is tested for wrong ones', async (t) => {
  const subject = answering(
    answerIf('failed', ({ state }) => state.role !== 'Leader'),
    () => undefined,
  )
  t.deepEqual(await outcomesFor(subject, 'SuccessBeforeCommit', 'FailureOnSteppingDown'), [
    NO_RESULTS,
    'affected',
  ])
})

test('results under other names than the commands do not pass a test', async (t) => {
  const { begin, ask } = answering(answerIf('failed', ({ state }) => state.role !== 'Leader'))
  const rename = (commands: readonly string[] = []) => commands.map((each) => `cmd:${each}`)
  const renaming: typeof ask = async (input) => {
    const response = await ask(input)
    if (!('state' in response)) return response
    const { succeeded, failed } = response.results ?? {}
    return {
      ...response,
      results: { succeeded: rename(succeeded?.map(commandOf)), failed: rename(failed) },
    }
  }
  t.deepEqual(await outcomesFor({ begin, ask: renaming }, 'FailureOnSteppingDown'), [NO_RESULTS])
})
