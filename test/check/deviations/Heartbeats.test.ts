/** Tests that a request without prevLogIndex is a separate heartbeat only if the others are logged in full. */
import test from 'ava'
import { FORMAT, VERSION } from '../../../src/trace/RaftTrace.ts'
import { append, COMMITTED, heartbeat, send } from '../principles/TraceLines.ts'
import { without } from '../runs/Removals.ts'
import { checkedRunOf, failuresOf } from '../TestTraces.ts'

const HEADER = { format: FORMAT, version: VERSION, servers: ['s1', 's2', 's3'], options: [] }

const toS2 = append('s2', [2, 1], [], 2)

/** s3 has acknowledged nothing, so only a request with a consistency check may tell it of the commit. */
const failuresAfter = async (earlier: object) =>
  failuresOf(
    await checkedRunOf([
      HEADER,
      ...COMMITTED,
      { ...send(toS2), sent: [earlier] },
      send(heartbeat('s3', 2)),
    ]),
  )

test('a request may have omitted its consistency check if an earlier one omitted a field', async (t) => {
  t.regex((await failuresAfter(toS2)).join(), /^heartbeat-uncapped/)
  for (const field of ['prevLogTerm', 'entries', 'leaderCommit'])
    t.deepEqual(await failuresAfter(without(toS2, field)), [], field)
})
