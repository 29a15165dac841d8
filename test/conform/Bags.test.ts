import test from 'ava'
import { makeBags, NO_CHANGE } from '../../src/conform/Bags.ts'
import type { Message } from '../../src/raft/Message.ts'
import { makeValueIds, show } from '../../src/tla/Embedding.ts'
import { projected } from '../mapping/SmallModel.ts'

const vote = (source: string): Message => ({
  type: 'RequestVoteResponse',
  source,
  dest: 's1',
  term: 1,
  voteGranted: true,
})

const started = () => {
  const { projection, interner } = projected()
  const ids = makeValueIds()
  const empty = ids.idOf(interner.empty)
  const bags = makeBags(ids, projection)
  const two = bags.numberOf(vote('s2'))
  const three = bags.numberOf(vote('s3'))
  return { ids, bags, empty, two, three }
}

test('a bag lists each sent message once, regardless of its number of copies', (t) => {
  const { bags, empty, two, three } = started()
  const bag = bags.after(empty, bags.change(-1, [two, three, two]))
  t.deepEqual([...bags.messagesOf(bag)].toSorted(), [two, three].toSorted())
})

test('bug 49: consuming the last copy of a message removes it from the bag', (t) => {
  const { bags, empty, two } = started()
  const twice = bags.after(empty, bags.change(-1, [two, two]))
  const take = bags.change(two, [])
  const once = bags.after(twice, take)
  t.deepEqual([...bags.messagesOf(once)], [two])
  t.is(bags.after(once, take), empty)
})

test('a message that is not in the bag cannot be consumed', (t) => {
  const { bags, empty, two, three } = started()
  t.is(bags.after(empty, bags.change(two, [])), -1)
  t.is(bags.after(empty, bags.change(two, [three])), -1)
})

test('the ID of a bag change depends on the number of sends but not on their order', (t) => {
  const { bags, two, three } = started()
  t.is(bags.change(-1, [two, three]), bags.change(-1, [three, two]))
  t.not(bags.change(-1, [two]), bags.change(-1, [two, two]))
  t.is(bags.change(-1, []), NO_CHANGE)
})

test('bags with equal contents have the same ID', (t) => {
  const { bags, ids, empty, two, three } = started()
  const both = bags.after(empty, bags.change(-1, [two, three]))
  const other = bags.after(bags.after(empty, bags.change(-1, [three])), bags.change(-1, [two]))
  t.is(both, other)
  t.regex(show(ids.valueOf(both)), /voteGranted/)
})
