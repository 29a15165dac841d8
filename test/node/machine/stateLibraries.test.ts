/** State machines that are written with common libraries work on frozen states. */
import { createEntityAdapter, createSlice } from '@reduxjs/toolkit'
import test from 'ava'
import * as A from 'fp-ts/lib/Array.js'
import * as R from 'fp-ts/lib/Record.js'
import * as S from 'fp-ts/lib/string.js'
import { produce } from 'immer'
import * as io from 'io-ts'
import { FIRST_ENTRIES } from '../../../src/node/machine/EntryChecks.ts'
import { startNode } from '../../../src/node/Node.ts'
import { eventually, memoryNetwork, memoryStorage, onLeader } from '../Helpers.ts'

const rowCodec = io.type({ id: io.string, tags: io.array(io.number) })
const tableCodec = io.type({ ids: io.array(io.string), entities: io.record(io.string, rowCodec) })
type Row = io.TypeOf<typeof rowCodec>
type Table = io.TypeOf<typeof tableCodec>

const adapter = createEntityAdapter<Row>({ sortComparer: (a, b) => S.Ord.compare(a.id, b.id) })
const slice = createSlice({
  name: 'table',
  initialState: adapter.getInitialState(),
  reducers: { put: (table, action: { payload: Row }) => adapter.upsertOne(table, action.payload) },
})

const PUTS: Record<string, (table: Table, row: Row) => Table> = {
  immer: (table, row) =>
    produce(table, (draft) => {
      if (!draft.ids.includes(row.id)) draft.ids.push(row.id)
      draft.ids.sort()
      draft.entities[row.id] = row
    }),
  'Redux Toolkit': (table, row) => slice.reducer(table, slice.actions.put(row)),
  'fp-ts': ({ ids, entities }, row) => ({
    ids: A.sort(S.Ord)(A.union(S.Eq)(ids, [row.id])),
    entities: R.upsertAt(row.id, row)(entities),
  }),
}

for (const [library, put] of Object.entries(PUTS))
  test(`a machine that uses ${library} works, and callers keep their commands and responses`, async (t) => {
    // The commands fall on both sides of the last entry that is checked as it is applied.
    const append = Array.from({ length: FIRST_ENTRIES - 3 }, () => ({ term: 1, value: null }))
    const stored = [{ currentTerm: 1, log: { keep: 0, append } }]
    const storage = memoryStorage({ cluster: 'c', id: 's1', initialVoters: ['s1'] }, stored)
    for (const round of [1, 2]) {
      const node = await startNode({
        id: 's1',
        machine: {
          codecs: { state: tableCodec, command: rowCodec, response: rowCodec },
          initial: { ids: [], entities: {} },
          apply: (table, row) => ({ state: put(table, row), response: row }),
        },
        storage,
        transport: memoryNetwork().transport('s1'),
        electionTimeoutMs: 10,
        snapshotEvery: 2,
        trace: '',
        warn: (warning) => t.notRegex(warning, /entry|snapshot/),
      })
      t.teardown(node.stop)
      for (const id of ['b', 'a', 'b', 'a']) {
        const command = { id, tags: [round] }
        const response = await onLeader([node], () => node.propose(command))
        command.tags.pop()
        response.tags.pop()
      }
      const table = await onLeader([node], node.read)
      t.deepEqual(table, {
        ids: ['a', 'b'],
        entities: { a: { id: 'a', tags: [round] }, b: { id: 'b', tags: [round] } },
      })
      t.throws(() => table.entities['a']?.tags.pop(), { instanceOf: TypeError })
      await eventually(() => JSON.stringify(stored[0]).includes('tags'))
      await node.stop()
    }
  })
