/** A state machine of any size: a table of 100-byte rows, in which a write copies three short arrays. */
import * as t from 'io-ts'
import type { StateMachine } from '../../../src/raft/TypedMachine.ts'

/** The number of rows in a block, and of blocks in a page. A page therefore has about 1 MB. */
const FANOUT = 100
const PAGE_ROWS = FANOUT * FANOUT
/** A prime, which spreads consecutive writes over all rows. */
const STRIDE = 7919

/** `writes` has the number of each write to the row, followed by a space. */
const rowCodec = t.type({ id: t.number, writes: t.string, note: t.string })
const tableCodec = t.array(t.array(t.array(rowCodec)))
const commandCodec = t.union([
  t.type({ write: t.number, note: t.string }),
  t.type({ pages: t.number }),
])

type Table = t.TypeOf<typeof tableCodec>
type TableCommand = t.TypeOf<typeof commandCodec>

/** Unlike the result of `padEnd`, this string occupies its full length in memory. */
const noteOf = (k: number): string => Buffer.alloc(64, `${k} `).toString()

const newPage = (page: number): Table[number] =>
  Array.from({ length: FANOUT }, (_, block) =>
    Array.from({ length: FANOUT }, (_, row) => {
      const id = page * PAGE_ROWS + block * FANOUT + row
      return { id, writes: '', note: noteOf(id) }
    }),
  )

const update = <A>(array: A[], index: number, change: (element: A) => A): A[] =>
  array.map((element, k) => (k === index ? change(element) : element))

const tableAfter = (table: Table, command: TableCommand): Table => {
  if ('pages' in command)
    return Array.from({ length: command.pages }, (_, page) => table[page] ?? newPage(page))
  if (table.length === 0) return table
  const { write, note } = command
  const id = (write * STRIDE) % (table.length * PAGE_ROWS)
  return update(table, Math.floor(id / PAGE_ROWS), (page) =>
    update(page, Math.floor(id / FANOUT) % FANOUT, (block) =>
      update(block, id % FANOUT, ({ writes }) => ({ id, writes: `${writes}${write} `, note })),
    ),
  )
}

export const writeCommand = (write: number): TableCommand => ({ write, note: noteOf(write) })

/** Returns the number of each write, as often as it was applied. */
export const writesIn = (table: Table): readonly number[] =>
  table.flat(2).flatMap(({ writes }) => writes.split(' ').slice(0, -1).map(Number))

/** Functions that reveal what the runtime is doing with a state. */
export interface TableListener {
  readonly onCheck: () => void
  /** Called for the chunks from a leader, but not for those with which a server tests `merge`. */
  readonly onMerge: () => void
}

export const tableMachine = (listener?: TableListener): StateMachine<Table, TableCommand, null> => {
  const decoded = new WeakSet<Table>()
  const isTable = (value: unknown): value is Table => {
    listener?.onCheck()
    if (!tableCodec.is(value)) return false
    decoded.add(value)
    return true
  }
  return {
    codecs: {
      state: new t.Type('Table', isTable, tableCodec.validate, t.identity),
      command: commandCodec,
      response: t.null,
    },
    initial: [],
    apply: (table, command) => ({ state: tableAfter(table, command), response: null }),
    chunks: {
      split: (table) => table.map((page) => [page]),
      merge: (chunks) => {
        if (chunks.some((chunk) => decoded.has(chunk))) listener?.onMerge()
        return chunks.flat()
      },
    },
  }
}
