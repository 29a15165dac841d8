import test from 'ava'
import { initialServer } from '../../src/raft/Disk.ts'
import { appendAll, emptyLog } from '../../src/raft/Log.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import { completeRestartLine } from '../../src/trace/Complete.ts'

const constants = constantsOf(['s1'], { options: ['Compaction'] })
const entriesOf = (terms: readonly number[]) => terms.map((term) => ({ term, value: 'x' }))
const withLog = (...terms: readonly number[]) => ({
  ...initialServer(constants, 's1'),
  log: appendAll(emptyLog, entriesOf(terms)),
})

test('a restart logs the snapshot, and the entries that it brings back', (t) => {
  const before = withLog(1, 3)
  t.like(completeRestartLine(constants, before, withLog(1, 2, 2)).state, {
    snapshot: { lastIncludedIndex: 0 },
    logTail: { from: 2, entries: entriesOf([2, 2]) },
  })
  t.is(completeRestartLine(constants, before, withLog(1)).state?.logTail, undefined)
})
