import test from 'ava'
import { wronglyAnswered } from '../../../src/conform/transitions/Answered.ts'
import { answerRead, resetElectionTimer } from '../../../src/raft/Effect.ts'
import { baseModels } from '../../spec/loadModel.ts'
import { makeModels, seenByConform } from '../../mutants/kill.ts'
import { answerMutants } from '../../mutants/ReadIndex.ts'
import { aFollower, aLeader, fromPlain, leading } from '../../raft/examples.ts'

const peers = { nextIndex: { s2: 1, s3: 1 }, matchIndex: { s2: 0, s3: 0 } }
const leader = fromPlain({
  ...aLeader({}, {}, { lastApplied: 0 }),
  role: leading({ ...peers, readRound: 4, readIndex: 2 }),
})
const follower = fromPlain(aFollower())

test('reads are answered where they are served, of the round and from the index that they need', (t) => {
  t.is(wronglyAnswered('ServeRead', leader, [answerRead(4, 2), resetElectionTimer]), undefined)
  t.is(wronglyAnswered('ServeLeaseRead', leader, [answerRead(4, 0)]), undefined)
  t.is(wronglyAnswered('BeginReadRound', leader, []), undefined)
  t.is(wronglyAnswered('HandleAppendEntriesRequest', follower, [resetElectionTimer]), undefined)
})

test('an answer that is missing, too many, or another one, is told', (t) => {
  const wrong = /^reads are answered by .*, not by /
  t.regex(wronglyAnswered('ServeRead', leader, []) ?? '', wrong)
  t.regex(wronglyAnswered('ServeRead', leader, [answerRead(3, 2)]) ?? '', wrong)
  t.regex(wronglyAnswered('ServeLeaseRead', leader, [answerRead(4, 2)]) ?? '', wrong)
  t.regex(wronglyAnswered('BeginReadRound', leader, [answerRead(4, 2)]) ?? '', wrong)
  t.regex(wronglyAnswered('ServeRead', follower, [answerRead(4, 2)]) ?? '', wrong)
})

test('conform tells a core that answers otherwise than it counts', async (t) => {
  const models = makeModels()
  const small = baseModels().filter(({ name }) =>
    ['LeaseTransfer', 'ReadIndexRestart'].includes(name),
  )
  for (const { replaces, options } of answerMutants) {
    const wanted = { options }
    const fate = await seenByConform(models, wanted, replaces, small)
    t.is(fate._tag, 'Killed')
    t.regex(fate.what, /^reads are answered/)
  }
})
