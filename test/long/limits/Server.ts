/** A server with the default settings, which takes requests from its parent process. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { type NodeResult, startNode } from '../../../src/node/Node.ts'
import type { StateMachine } from '../../../src/raft/TypedMachine.ts'
import { serveParent } from '../ServerProcess.ts'

export type LimitsRequest =
  | {
      readonly _tag: 'SmallWrite' | 'LargeWrite' | 'SessionWrite'
      readonly write: number
    }
  | { readonly _tag: 'SetVoters'; readonly voters: readonly string[] }
  | { readonly _tag: 'ListWrites' }

const MAX_COMMAND_BYTES = 256 * 1024
const RESPONSE_BYTES = 70_000

/** The state lists the numbers of the applied writes. */
const machine: StateMachine<
  number[],
  [write: number, responseBytes: number, padding: string],
  string
> = {
  codecs: {
    state: t.array(t.number),
    command: t.tuple([t.number, t.number, t.string]),
    response: t.string,
  },
  initial: [],
  apply: (state, [write, responseBytes]) => ({
    state: state.concat(write),
    // Unlike the result of `repeat`, this string occupies its full length in memory.
    response: Buffer.alloc(responseBytes, `${write} `).toString(),
  }),
}

/** Fills a command to the limit. One euro sign makes V8 use two bytes for each character of a string. */
const paddingFor = (write: number): string => {
  const start = write % 4 === 0 ? '' : '€'
  return (
    start + 'x'.repeat(MAX_COMMAND_BYTES - Buffer.byteLength(JSON.stringify([write, 0, start])))
  )
}

const [id = '', storage = ''] = process.argv.slice(2)
const node = await startNode({ id, machine, storage, trace: '' })

const perform = async (request: LimitsRequest): NodeResult<unknown> => {
  switch (request._tag) {
    case 'SmallWrite':
      return node.propose([request.write, 0, ''])
    case 'LargeWrite':
      return node.propose([request.write, 0, paddingFor(request.write)])
    case 'SessionWrite': {
      const opened = await node.openSession()
      if (E.isLeft(opened)) return opened
      const session = { clientId: opened.right, sequenceNum: 1 }
      return node.propose([request.write, RESPONSE_BYTES, ''], session).then(E.as(null))
    }
    case 'SetVoters':
      return node.changeMembership({ voters: request.voters })
    case 'ListWrites':
      return E.right((await node.status()).state)
  }
}

serveParent(perform)
