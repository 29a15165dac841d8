import test from 'ava'
import { constantsOf, forEachPeer, ofPeer, optionsNamed, peersOf } from '../../src/raft/Server.ts'

test('optionsNamed enables exactly the named options', (t) => {
  Object.keys(optionsNamed([])).forEach((name) => {
    t.deepEqual(
      Object.entries(optionsNamed([name])).filter(([, value]) => value),
      [[name, true]],
    )
  })
})

test('initialVoters defaults to all servers', (t) => {
  t.deepEqual(constantsOf(['s2', 's1']).initialVoters, ['s1', 's2'])
  t.like(constantsOf(['s3', 's2', 's1'], { initialVoters: ['s2', 's1'] }), {
    servers: ['s1', 's2', 's3'],
    initialVoters: ['s1', 's2'],
  })
})

test('constantsOf rejects unknown and conflicting options', (t) => {
  t.throws(() => constantsOf(['s1'], { options: ['Prevote'] }), {
    message: /^unknown option Prevote; expected one of ConflictHint, .*PreVote/,
  })
  t.throws(() => constantsOf(['s1'], { options: ['LeaseRead'] }), { message: /enable both$/ })
})

test('every other server is a peer, whether or not it is a voter', (t) => {
  const constants = constantsOf(['s1', 's2', 's3'], { initialVoters: ['s1'] })
  t.deepEqual(peersOf(constants, 's2'), ['s1', 's3'])
  t.deepEqual(forEachPeer(constants, 's2', 7), { s1: 7, s3: 7 })
  t.is(ofPeer({ s1: 7, s3: 8 }, 's3'), 8)
  t.throws(() => ofPeer({ s1: 7, s3: 8 }, 's2'), { message: /s2 is not a peer/ })
})
