import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { type AdapterProcess, createClient } from '../../src/fuzz/Client.ts'

const CLUSTER = { servers: ['s1', 's2'], options: [] }

/** Submits "a" to s1. Returns the protocol error for the response of s2 to a later input, if there is one. */
const errorFor = async (response: object, resets = false): Promise<string | undefined> => {
  const respond = (line: string): object => {
    if (!line.includes('"event"')) return { ready: true, does: [] }
    return { state: {}, sent: [], ...(line.includes('Timeout') && response) }
  }
  const adapter: AdapterProcess = {
    request: (line) => Promise.resolve(E.right(JSON.stringify(respond(line)))),
    stderrTail: () => '',
    close: () => Promise.resolve(),
  }
  const client = createClient(() => adapter, { initTimeout: 1, responseTimeout: 1 })
  await client.begin(CLUSTER)
  await client.send({ server: 's1', action: 'ClientRequest', args: { v: 'a' } })
  if (resets) await client.begin(CLUSTER)
  const result = await client.send({ server: 's2', action: 'Timeout' })
  return E.isLeft(result) ? `${result.left.kind}: ${result.left.message}` : undefined
}

for (const outcome of ['succeeded', 'failed'])
  test(`a command that has ${outcome} must have been submitted`, async (t) => {
    t.is(await errorFor({ results: { [outcome]: ['a'] } }), undefined)
    t.is(
      await errorFor({ results: { [outcome]: ['a', 'cmd:a'] } }),
      `protocol: results.${outcome} contains "cmd:a", expected a command that this cluster was given, such as "a"; name each command exactly as in "args.v", and forget the waiting commands on "init" and "reset"`,
    )
  })

test('a result for the command of an earlier cluster is a protocol error', async (t) => {
  t.regex((await errorFor({ results: { failed: ['a'] } }, true)) ?? '', /"a", expected .* given;/)
})

test('a command that the log has too is left to the conformance check', async (t) => {
  const state = { log: [{ term: 1, value: 'b' }] }
  t.is(await errorFor({ state, results: { succeeded: ['b'] } }), undefined)
})
