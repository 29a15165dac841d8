/** Checks the gallery's tests of requests on further designs, and on further forms of their bugs. */
import test from 'ava'
import { type ServiceMistake, servingClients } from '../../../scripts/mutants/ClientService.ts'
import { requestBugs } from '../../../src/fuzz/gallery/Requests.ts'
import { DESIGNS } from './CoreDesigns.ts'
import { coreSubject, outcomesFor } from './coreSubject.ts'

const serving = (mistake?: ServiceMistake) => ({ application: servingClients(mistake) })

const NAMES = [
  ...requestBugs.map(({ name }) => name),
  'LosingCandidateEchoesOldRound',
  'ReadWaitsForCommand',
]

for (const [title, design] of Object.entries(DESIGNS))
  test(`a core that ${title} shows no symptom when it serves clients`, async (t) => {
    t.false((await outcomesFor(design(serving()), ...NAMES)).includes('affected'))
  })

test('a follower that reads locally, or reuses IDs after a restart, serves a stale read', async (t) => {
  for (const mistake of ['LocalRead', 'ReadIdsRestart'] as const)
    t.deepEqual(
      await outcomesFor(coreSubject(serving(mistake)), 'FollowerServesStaleRead'),
      ['affected'],
      mistake,
    )
})

test('a follower that keeps one waiting read per index leaves a request unanswered', async (t) => {
  const subject = coreSubject(serving('WaitingReadReplaced'))
  t.true((await outcomesFor(subject, 'BatchedRequestNeverAnswered')).includes('affected'))
})

test('a read that a follower begins by itself does not count as a leader’s waiting read', async (t) => {
  const { begin, ask } = coreSubject()
  let count = 0
  const reading: typeof ask = async (input) => {
    const response = await ask(input)
    const isFollower = 'state' in response && input.action === 'HandleAppendEntriesRequest'
    return isFollower ? { ...response, reads: { begun: [`own${count++}`] } } : response
  }
  t.deepEqual(await outcomesFor({ begin, ask: reading }, 'ReadWaitsForCommand'), ['not affected'])
})

test('a test does not run without values, forwarding, or a state machine that can lag', async (t) => {
  const { begin, ask } = coreSubject(serving())
  const refusing: typeof ask = (input) =>
    input.server === 's2' && input.action === 'ClientRequest'
      ? Promise.resolve({ refused: 'no' })
      : ask(input)
  t.deepEqual(await outcomesFor({ begin, ask: refusing }, 'ForwardedCommandExecutedTwice'), [
    'the test needs a follower to forward a command, but s2 did not',
  ])
  t.deepEqual(
    await outcomesFor(
      coreSubject({ waitsFor: [] }),
      'ReadServedBeforeApply',
      'ClientGetsWrongValue',
    ),
    [
      'the test needs to request ApplyEntry, which the adapter declines or lists in "does"',
      'the test needs the values that clients get, but the adapter does not report them',
    ],
  )
})
