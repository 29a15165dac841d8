/** Runs the recipes in docs/reference/storage-contract.md, and the alternatives that it forbids. */
import test from 'ava'
import { diskAfter } from '../../src/raft/Disk.ts'
import { applyChange, emptyDisk, recover, step, toEntries } from '../../src/raft/Raft.ts'
import { constantsOf } from '../../src/raft/Server.ts'

const constants = constantsOf(['s1'], { options: ['Compaction', 'ReadIndex'] })
const empty = emptyDisk(constants)

test('a snapshot in separate writes recovers like an atomic one, unless a conflict is deleted from the front', (t) => {
  const append = [1, 1, 2, 2].map((term) => ({ term, value: 'x' }))
  const disk = applyChange(empty, { currentTerm: 3, log: { keep: 0, append } })
  const rows = append.map((entry, k) => ({ index: k + 1, entry }))
  for (const last of [1, 2, 3, 4, 5])
    for (const term of [1, 2, 3]) {
      const snapshot = { ...empty.snapshot, lastIncludedIndex: last, lastIncludedTerm: term }
      const atomic = toEntries(applyChange(disk, { snapshot }).log)
      const conflicts = (left: typeof rows) =>
        left.some(({ index, entry }) => index === last && entry.term !== term)
      const recovered = (left: typeof rows) =>
        conflicts(left) ? [] : left.filter(({ index }) => index > last).map(({ entry }) => entry)
      const afterEachDeletion = conflicts(rows)
        ? [[]]
        : rows.slice(0, last).map(({ index }) => rows.slice(index))
      for (const left of [rows, ...afterEachDeletion]) t.deepEqual(recovered(left), atomic)
      if (conflicts(rows) && last < rows.length) t.notDeepEqual(recovered(rows.slice(last)), atomic)
    }
})

test('the state of the step that answers a read survives a crash, unlike a later state', (t) => {
  const elected = step(constants, recover(constants, 's1', empty), { _tag: 'ElectionTimeout' })
  const written = step(constants, elected.server, { _tag: 'ClientRequest', value: 'old' })
  const read = step(constants, written.server, { _tag: 'Read' })
  const later = step(constants, read.server, { _tag: 'ClientRequest', value: 'new' })
  t.is(read.effects.at(-1)?._tag, 'AnswerRead')
  const disk = diskAfter(empty, [...elected.effects, ...written.effects, ...read.effects])
  t.deepEqual(toEntries(disk.log), [{ term: 1, value: read.server.machine.state }])
  t.is(later.server.machine.state, 'new')
})
