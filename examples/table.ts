// A replicated key-value table with chunked snapshots.
// Usage: `table init ID VOTER...` once, and then `table run ID PORT`.
import { createServer } from 'node:http'
import { setTimeout } from 'node:timers/promises'
import { crc32 } from 'node:zlib'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { createJournal, type NodeResult, startNode, type StateMachine } from 'raft-conformance/node'

// #region machine
type Row = [key: string, value: string]
type Table = readonly (readonly Row[])[]

const BUCKETS = 256
const bucketOf = (key: string) => crc32(key) % BUCKETS
const rowsCodec = t.readonlyArray(t.tuple([t.string, t.string]))

const machine: StateMachine<Table, readonly Row[], null> = {
  codecs: { state: t.readonlyArray(rowsCodec), command: rowsCodec, response: t.null },
  initial: Array.from({ length: BUCKETS }, () => []),
  apply: (table, rows) => {
    const state = [...table]
    for (const [key, value] of rows) {
      const index = bucketOf(key)
      const others = (state[index] ?? []).filter(([other]) => other !== key)
      state[index] = [...others, [key, value]]
    }
    return { state, response: null }
  },
  chunks: {
    split: (table) => table.map((bucket) => [bucket]),
    merge: (chunks) => chunks.flat(),
  },
}
// #endregion

const [mode, id = '', ...rest] = process.argv.slice(2)
const storage = `data/${id.split('@')[0]}`

if (mode === 'init') {
  createJournal(storage, { cluster: 'table', id, initialVoters: rest })
  process.exit()
}

const node = await startNode({ id, storage, machine })

const ROWS_PER_COMMAND = 100

/** Writes the rows in batches. Resolves to their number, or to the first error other than Overloaded. */
const load = async (rows: readonly Row[]): NodeResult<number> => {
  let next = 0
  while (next < rows.length) {
    const result = await node.propose(rows.slice(next, next + ROWS_PER_COMMAND))
    if (E.isRight(result)) {
      next += ROWS_PER_COMMAND
    } else if (result.left._tag === 'Rejected' && result.left.reason === 'Overloaded') {
      await setTimeout(100)
    } else {
      return result
    }
  }
  return E.right(rows.length)
}

/** Returns rows of about 1 KB, with the keys key0, key1 and so on. */
const sampleRows = (length: number): readonly Row[] =>
  Array.from({ length }, (_, n) => [`key${n}`, String(n).padEnd(1000, '.')])

const readValue = async (key = ''): NodeResult<string | null> => {
  const find = (table: Table) => table[bucketOf(key)]?.find(([other]) => other === key)?.[1] ?? null
  return E.map(find)(await node.read())
}

const handle = async (method = '', url = ''): NodeResult<unknown> => {
  const [, path, ...args] = url.split('/')
  if (method === 'POST' && path === 'load') return load(sampleRows(Number(args[0])))
  if (method === 'PUT' && path === 'voters') return node.changeMembership({ voters: args })
  if (path === 'rows') return readValue(args[0])
  const { role, state, counters } = await node.status()
  return E.right({
    role,
    rows: state.flat().length,
    snapshotsInstalled: counters.snapshotsInstalled,
  })
}

createServer(({ method, url }, response) => {
  void handle(method, url).then((result) => {
    const [status, body] = E.isRight(result) ? [200, result.right] : [503, result.left]
    response.writeHead(status).end(`${JSON.stringify(body === undefined ? 'done' : body)}\n`)
  })
}).listen(Number(rest[0]), '127.0.0.1')
