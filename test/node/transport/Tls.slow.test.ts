/** Tests of the transport with mutual TLS, and of connections that never authenticate. Requires openssl. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import net from 'node:net'
import { join } from 'node:path'
import { mock } from 'node:test'
import test, { type ExecutionContext } from 'ava'
import { type TcpAddress, type TcpSettings, tcpTransport } from '../../../src/node/Node.ts'
import { voteRequest } from '../../raft/Fixtures.ts'
import { eventually, scratchDirectory } from '../Helpers.ts'
import { closing, flood, onFreePort } from './Sockets.ts'

/** Creates a CA. Returns functions that issue a certificate and start a transport. */
const setUp = (t: ExecutionContext) => {
  const cwd = scratchDirectory(t)
  const read = (name: string): string => readFileSync(join(cwd, name), 'utf8')
  const certify = (name: string, signer = ' -CA ca.pem -CAkey ca.key') => {
    const command = `req -x509 -newkey ed25519 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.pem${signer}`
    execFileSync('openssl', command.split(' '), { cwd, stdio: 'pipe' })
    return { ca: read('ca.pem'), cert: read(`${name}.pem`), key: read(`${name}.key`) }
  }
  certify('ca', '')
  const listen = (name: string, tls: TcpSettings['tls']) =>
    onFreePort(async (port) => {
      const id = `${name}@127.0.0.1:${port}`
      const redirect = mock.fn((address: TcpAddress) => address)
      const transport = tcpTransport({ tls, redirect })
      const events: string[] = []
      await transport.listen({
        identity: { cluster: 'c', id, initialVoters: [] },
        electionTimeoutMs: 3_600_000,
        maxBytesInFlight: 1024,
        receive: (_value, from) => void events.push(`message from ${from}`),
        warn: (warning) => events.push(warning),
      })
      t.teardown(transport.close)
      return { id, port, transport, events, redirect }
    })
  /** Returns a certificate that expired a day ago. */
  const expired = (name: string) => {
    const tls = certify(name, '')
    const command = `x509 -in ${name}.pem -CA ca.pem -CAkey ca.key -days -1`
    return { ...tls, cert: execFileSync('openssl', command.split(' '), { cwd, encoding: 'utf8' }) }
  }
  return { certify, expired, listen }
}

test('with TLS, each end needs a signed certificate for the name in its id', async (t) => {
  const { certify, listen } = setUp(t)
  const [s1, s2] = [certify('s1'), certify('s2')]
  const handshake = /^a TLS handshake failed/
  for (const [sender, recipient, expected] of [
    [s2, s1, /^message from s2@/],
    [s1, s1, /common name does not match s2@/],
    [certify('s2', ''), s1, /^rejected a certificate from 127.0.0.1: DEPTH_ZERO_SELF_SIGNED_CERT$/],
    [undefined, s1, handshake],
    [s2, s2, handshake],
  ] as const) {
    const [from, to] = [await listen('s2', sender), await listen('s1', recipient)]
    const event = await eventually(() => {
      from.transport.send(voteRequest({ source: from.id, dest: to.id }))
      return to.events[0]
    })
    t.regex(event, expected)
  }
})

test.serial(
  'NODE_TLS_REJECT_UNAUTHORIZED=0 does not turn off the checks at either end',
  async (t) => {
    const { certify, listen } = setUp(t)
    process.env['NODE_TLS_REJECT_UNAUTHORIZED'] = '0'
    t.teardown(() => delete process.env['NODE_TLS_REJECT_UNAUTHORIZED'])
    const [s1, s2] = [certify('s1'), certify('s2')]
    for (const [sender, recipient] of [
      [s2, certify('s1', '')],
      [s2, s2],
      [certify('s2', ''), s1],
    ] as const) {
      const [from, to] = [await listen('s2', sender), await listen('s1', recipient)]
      const event = await eventually(() => {
        from.transport.send(voteRequest({ source: from.id, dest: to.id }))
        return to.events[0]
      })
      t.regex(event, /^(a TLS handshake failed|rejected a certificate)/)
    }
  },
)

test('a rejected certificate is reported with its peer and the reason, whichever end dials', async (t) => {
  const { certify, expired, listen } = setUp(t)
  const [s1, s2] = [await listen('s1', certify('s1')), await listen('s2', expired('s2'))]
  const warningFor = (from: typeof s1, to: typeof s1, pattern: RegExp) =>
    eventually(() => {
      from.transport.send(voteRequest({ source: from.id, dest: to.id }))
      return s1.events.find((event) => pattern.test(event))
    })
  t.is(await warningFor(s2, s1, /./), 'rejected a certificate from 127.0.0.1: CERT_HAS_EXPIRED')
  t.is(
    await warningFor(s1, s2, /s2@/),
    `rejected the certificate of ${s2.id}: certificate has expired`,
  )
})

test('an invalid key is rejected before the server starts', (t) => {
  t.throws(() => tcpTransport({ tls: { ...setUp(t).certify('s1'), key: 'not a key' } }))
})

test('an empty field is rejected, and so is a path in place of a certificate', (t) => {
  const tls = setUp(t).certify('s1')
  for (const field of ['ca', 'cert', 'key'])
    for (const empty of ['', undefined, Buffer.alloc(0)])
      t.throws(() => tcpTransport({ tls: { ...tls, [field]: empty } }), {
        message: new RegExp(`^"tls.${field}" is empty; set it to`),
      })
  for (const field of ['ca', 'cert'])
    t.throws(() => tcpTransport({ tls: { ...tls, [field]: 'certs/s1.pem' } }), {
      message: new RegExp(`^"tls.${field}" has no certificate`),
    })
})

test('an intermediate CA admits only its own certificates, with or without its root', async (t) => {
  const { certify, listen } = setUp(t)
  const by = (issuer: string) => ` -CA ${issuer}.pem -CAkey ${issuer}.key`
  const { ca: root, cert: own } = certify('own')
  const other = certify('other').cert
  const [s1, s2] = [certify('s1', by('own')), certify('s2', by('own'))]
  const byRoot = certify('s2')
  const byOther = certify('s2', by('other'))
  const withChain = { ...byOther, cert: byOther.cert + other }
  /** Returns the first event at s1 when s2 dials it, and then the first one when it dials s2. */
  const meet = async (ca: string, peer: typeof s2) => {
    const events = []
    for (const isDialed of [true, false]) {
      const ours = await listen('s1', { ...s1, ca })
      const theirs = await listen('s2', { ...peer, ca: own + other + root })
      const [from, to] = isDialed ? [theirs, ours] : [ours, theirs]
      const event = await eventually(() => {
        from.transport.send(voteRequest({ source: from.id, dest: to.id }))
        return ours.events[0] ?? theirs.events.find((each) => each.startsWith('message'))
      })
      events.push(event.split(' ')[0])
    }
    return events
  }
  for (const ca of [own, own + root, root + own]) {
    t.deepEqual(await meet(ca, s2), ['message', 'message'])
    for (const outsider of [byRoot, withChain])
      t.deepEqual(await meet(ca, outsider), ['rejected', 'rejected'])
  }
  // A rotation lists both intermediate CAs.
  t.deepEqual(await meet(own + other + root, byOther), ['message', 'message'])
})

test.serial(
  'an intermediate CA that expires is no longer trusted, whichever end dials',
  async (t) => {
    const { certify, listen } = setUp(t)
    const { ca: root, cert: own } = certify('own', ' -CA ca.pem -CAkey ca.key -days 1')
    const start = (name: string) =>
      listen(name, { ...certify(name, ' -CA own.pem -CAkey own.key'), ca: own + root })
    const [s1, s2] = [await start('s1'), await start('s2')]
    const inTwoDays = Date.now() + 2 * 86_400_000
    mock.method(Date, 'now', () => inTwoDays)
    t.teardown(() => mock.reset())
    const warningAt = (from: typeof s1, to: typeof s1, observer: typeof s1, pattern: RegExp) =>
      eventually(() => {
        from.transport.send(voteRequest({ source: from.id, dest: to.id }))
        return observer.events.find((event) => pattern.test(event))
      })
    const advice = /Its issuer must be in "tls.ca" and must not have expired/
    t.regex(await warningAt(s2, s1, s2, /./), advice)
    // This peer trusts the root, so it gets as far as presenting its certificate.
    const peer = await listen('s3', { ...certify('s3', ' -CA own.pem -CAkey own.key'), ca: root })
    t.regex(await warningAt(peer, s1, s1, /^(message|rejected)/), advice)
  },
)

for (const protocol of ['TCP', 'TLS']) {
  const startPair = (t: ExecutionContext) => {
    const { certify, listen } = setUp(t)
    const start = (name: string) => listen(name, protocol === 'TLS' ? certify(name) : undefined)
    return Promise.all([start('s1'), start('s2')])
  }

  test(`with ${protocol}, a peer keeps its connection, but a stranger who trickles bytes does not`, async (t) => {
    const [{ id, port, events }, peer] = await startPair(t)
    const heartbeat = setInterval(
      peer.transport.send,
      50,
      voteRequest({ source: peer.id, dest: id }),
    )
    t.teardown(() => clearInterval(heartbeat))
    await eventually(() => events[0])
    peer.redirect.mock.resetCalls()
    const socket = net.connect(port, '127.0.0.1')
    socket.write(Buffer.from([22, 3, 1, 0x3f, 0xff])) // The header of a long TLS handshake record.
    let sent = 0
    const timer = setInterval(() => (++sent < 100 ? socket.write(' ') : socket.destroy()), 200)
    await closing(socket)
    clearInterval(timer)
    t.true(sent < 100)
    t.notRegex(events.join(), /closed a connection|ERR_SSL/)
    events.length = 0
    await eventually(() => events[3])
    t.is(peer.redirect.mock.callCount(), 0, 'the peer has reconnected')
  })

  test.serial(
    `with ${protocol}, a stranger who keeps reconnecting cannot lock out a peer`,
    async (t) => {
      const [to, from] = await startPair(t)
      t.teardown(await flood(to.port, 200))
      const event = await eventually(() => {
        from.transport.send(voteRequest({ source: from.id, dest: to.id }))
        return to.events.find((each) => each.startsWith('message'))
      })
      t.is(event, `message from ${from.id}`)
    },
  )

  test.serial(`with ${protocol}, only 64 unauthenticated connections stay open`, async (t) => {
    const [{ port }] = await startPair(t)
    // Without timers, only the limit on their number can close connections.
    const idleTimer = setTimeout(() => undefined)
    mock.method(globalThis, 'setTimeout', () => idleTimer)
    t.teardown(() => mock.reset())
    const sockets = Array.from({ length: 100 }, () => net.connect(port, '127.0.0.1'))
    await Promise.all(sockets.map(closing).slice(0, 36))
    t.is(sockets.filter(({ destroyed }) => !destroyed).length, 64)
  })
}
