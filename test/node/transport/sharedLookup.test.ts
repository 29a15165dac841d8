import dns from 'node:dns'
import type { LookupFunction } from 'node:net'
import { mock } from 'node:test'
import tls from 'node:tls'
import test, { type ExecutionContext } from 'ava'
import { tcpTransport } from '../../../src/node/Node.ts'
import { sharedLookup } from '../../../src/node/transport/sharedLookup.ts'
import { voteRequest } from '../../raft/Fixtures.ts'

/** Replaces the resolver, and returns the lookups, which stay pending until the test responds. */
const holdLookups = (t: ExecutionContext) => {
  const lookups: { host: string; respond: Parameters<LookupFunction>[2] }[] = []
  const hold: LookupFunction = (host, _options, respond) => void lookups.push({ host, respond })
  const resolver = mock.method(dns, 'lookup', hold)
  t.teardown(() => {
    resolver.mock.restore()
    for (const { respond } of lookups) respond(new Error('the test has ended'), [])
  })
  return lookups
}

for (const [outcome, error, address] of [
  ['an address', null, '127.0.0.1'],
  ['a failure', new Error('EAI_AGAIN'), ''],
] as const)
  test.serial(`${outcome} reaches every caller of a pending lookup, and is not cached`, (t) => {
    const lookups = holdLookups(t)
    const results: unknown[] = []
    const lookUp = () => sharedLookup('peer.test', {}, (...result) => void results.push(result))
    lookUp()
    lookUp()
    lookups.shift()?.respond(error, address, 4)
    const expected = [error, address, 4]
    t.deepEqual(results, [expected, expected])
    lookUp()
    t.is(lookups.length, 1)
  })

const [certificate = ''] = tls.rootCertificates

for (const [protocol, settings] of [
  ['TCP', { trustNetwork: true }],
  ['TLS', { tls: { ca: certificate, cert: certificate, key: 'unused' } }],
] as const)
  test.serial(`${protocol} connections queue only one lookup per host name`, async (t) => {
    // No connection gets as far as a handshake, so the key need not be valid.
    const context = tls.createSecureContext()
    const createContext = mock.method(tls, 'createSecureContext', () => context)
    t.teardown(() => createContext.mock.restore())
    const transport = tcpTransport({
      ...settings,
      redirect: (address) => (address.name === 's1' ? { ...address, port: 0 } : address),
    })
    await transport.listen({
      identity: { cluster: 'c', id: 's1@127.0.0.1:1', initialVoters: [] },
      electionTimeoutMs: 500,
      maxBytesInFlight: 1024,
      receive: () => undefined,
      warn: t.fail,
    })
    t.teardown(transport.close)
    const lookups = holdLookups(t)
    const hosts = ['a.test', 'b.test', 'c.test']
    for (const host of hosts)
      for (const port of [1, 2, 3]) transport.send(voteRequest({ dest: `s2@${host}:${port}` }))
    const queued = lookups.map(({ host }) => host)
    t.deepEqual(queued, hosts)
  })
