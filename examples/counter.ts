// A replicated counter. Usage: `counter init ID VOTER...` once, and then `counter run ID PORT`.
import { createServer } from 'node:http'
import * as t from 'io-ts'
import { createJournal, startNode } from 'raft-conformance/node'

const [mode, id = '', ...rest] = process.argv.slice(2)
const storage = `data/${id.split('@')[0]}`

if (mode === 'init') {
  createJournal(storage, { cluster: 'counter', id, initialVoters: rest })
  process.exit()
}

const node = await startNode({
  id,
  storage,
  machine: {
    codecs: { state: t.number, command: t.number, response: t.number },
    initial: 0,
    apply: (total, amount) => {
      const state = Number.isFinite(total + amount) ? total + amount : total // JSON has no Infinity.
      return { state, response: state }
    },
  },
})

const handle = async (method = '', url = '') => {
  const [, path, ...args] = url.split('/')
  if (method === 'POST' && path === 'add') return node.propose(Number(args[0]))
  if (method === 'PUT' && path === 'voters') return node.changeMembership({ voters: args })
  return node.read()
}

createServer(({ method, url }, response) => {
  void handle(method, url).then((result) => {
    const [status, body] = result._tag === 'Right' ? [200, result.right] : [503, result.left]
    response.writeHead(status).end(`${JSON.stringify(body ?? 'done')}\n`)
  })
}).listen(Number(rest[0]), '127.0.0.1')
