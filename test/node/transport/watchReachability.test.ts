import dns from 'node:dns'
import { mock } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import ava, { type ExecutionContext } from 'ava'
import { tcpTransport } from '../../../src/node/Node.ts'
import { voteRequest } from '../../raft/Fixtures.ts'

/** The tests run one at a time, because they replace `dns.lookup`. */
const test = ava.serial
ava.afterEach.always(() => mock.restoreAll())

const HOSTS: Record<string, string> = { here: '127.0.0.1', alias: '127.0.0.2', there: '192.0.2.1' }

/** Listens on a host, in a cluster with one initial peer. Every connection goes to a closed local port. */
const listenOn = async (t: ExecutionContext, host: string, peerHost: string) => {
  const { lookup } = dns
  mock.method(
    dns,
    'lookup',
    (name: string, options: dns.LookupOptions, done: (error: Error | null) => void) =>
      name === 'unknown'
        ? queueMicrotask(() => done(new Error('ENOTFOUND')))
        : lookup(HOSTS[name] ?? name, options, done),
  )
  const id = `s1@${host}:1`
  const transport = tcpTransport({
    trustNetwork: true,
    redirect: (address) => ({ ...address, port: address.name === 's1' ? 0 : 1 }),
  })
  const warnings: string[] = []
  await transport.listen({
    identity: { cluster: 'c', id, initialVoters: [id, `s2@${peerHost}:1`] },
    electionTimeoutMs: 500,
    maxBytesInFlight: 1024,
    receive: () => undefined,
    warn: (warning) => warnings.push(warning),
  })
  t.teardown(transport.close)
  // Looking up a literal address takes no I/O.
  await setImmediate()
  return { transport, warnings }
}

for (const peerHost of ['there', '192.0.2.1', 'unknown'])
  test(`a server whose name resolves to loopback warns of a peer at ${peerHost}`, async (t) => {
    const { warnings } = await listenOn(t, 'here', peerHost)
    t.is(warnings.length, 1)
    t.regex(warnings.join(), /^here resolves to the loopback address 127.0.0.1, .* \/etc\/hosts/)
  })

for (const [host, peerHost] of [
  ['here', 'here'],
  ['here', 'alias'],
  ['here', '127.0.0.1'],
  ['127.0.0.1', '127.0.0.2'],
] as const)
  test(`a cluster on ${host} and ${peerHost} causes no warning`, async (t) => {
    t.deepEqual((await listenOn(t, host, peerHost)).warnings, [])
  })

test('a server warns once of a peer that is added later', async (t) => {
  const { transport, warnings } = await listenOn(t, 'here', 'here')
  for (const dest of ['s3@unknown:1', 's4@unknown:1']) transport.send(voteRequest({ dest }))
  await setImmediate()
  t.is(warnings.length, 1)
  t.regex(warnings.join(), /a peer at unknown cannot reach it/)
})
