import test from 'ava'
import { checkReadResponses } from '../../src/conform/ReadResponses.ts'
import { answerRead, resetElectionTimer } from '../../src/raft/Effect.ts'
import { baseModels } from '../spec/loadModel.ts'
import { makeModels, killByConform } from '../mutants/Kill.ts'
import { readResponseMutants } from '../../scripts/mutants/ReadIndex.ts'
import { aFollower, aLeader, fromPlain, leaderRole } from '../raft/Fixtures.ts'
import { slowTest } from '../Sweep.ts'

const peers = { nextIndex: { s2: 1, s3: 1 }, matchIndex: { s2: 0, s3: 0 } }
const leader = fromPlain({
  ...aLeader({}, {}, { lastApplied: 0 }),
  role: leaderRole({ ...peers, readRound: 4, readIndex: 2 }),
})
const follower = fromPlain(aFollower())

test('accepts read responses with the correct round and index from the actions that serve reads', (t) => {
  t.is(checkReadResponses('ServeRead', leader, [answerRead(4, 2), resetElectionTimer]), undefined)
  t.is(checkReadResponses('ServeLeaseRead', leader, [answerRead(4, 0)]), undefined)
  t.is(checkReadResponses('BeginReadRound', leader, []), undefined)
  t.is(checkReadResponses('HandleAppendEntriesRequest', follower, [resetElectionTimer]), undefined)
})

test('reports a missing, extra, or incorrect read response', (t) => {
  const wrong = /^the read responses are .*, expected /
  t.regex(checkReadResponses('ServeRead', leader, []) ?? '', wrong)
  t.regex(checkReadResponses('ServeRead', leader, [answerRead(3, 2)]) ?? '', wrong)
  t.regex(checkReadResponses('ServeLeaseRead', leader, [answerRead(4, 2)]) ?? '', wrong)
  t.regex(checkReadResponses('BeginReadRound', leader, [answerRead(4, 2)]) ?? '', wrong)
  t.regex(checkReadResponses('ServeRead', follower, [answerRead(4, 2)]) ?? '', wrong)
})

slowTest(
  'conform detects mutants that reach the correct state but emit wrong read responses',
  async (t) => {
    const models = makeModels()
    const small = baseModels().filter(({ name }) =>
      ['LeaseTransfer', 'ReadIndexRestart'].includes(name),
    )
    for (const { replaces, options } of readResponseMutants) {
      const wanted = { options }
      const outcome = await killByConform(models, wanted, replaces, small)
      t.is(outcome._tag, 'Killed')
      t.regex(outcome.detail, /^the read responses are /)
    }
  },
)
