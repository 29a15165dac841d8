/** End-to-end tests of the example store's HTTP API, peer port and TLS. Requires openssl. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { get } from 'node:https'
import net from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { connect } from 'node:tls'
import test from 'ava'
import {
  sendToAny,
  sendToPort,
  sendWithRetry,
  type StoreRequest,
  waitFor,
} from '../../examples/store/cluster/Client.ts'
import { LOOPBACK } from '../../examples/store/cluster/Cluster.ts'
import { readJournal } from '../../src/node/journal/Journal.ts'
import { auditDeclarations, readLocatedLines } from '../integrations/recorders/Declarations.ts'
import { TEST_TIMEOUT_MS } from '../Timeout.ts'
import { runStore } from './runStore.ts'
import { createTestCluster } from './TestCluster.ts'

const jsonLines = (...values: unknown[]): string =>
  values.map((value) => `${JSON.stringify(value)}\n`).join('')

/** Resolves to everything that a socket receives before it is closed. */
const received = (socket: net.Socket): Promise<string> =>
  new Promise((done) => {
    let all = ''
    socket.on('data', (data) => (all += String(data))).on('error', () => undefined)
    socket.on('close', () => done(all))
  })

test('a server responds to each batched write, executes a session request once, and rejects invalid requests', async (t) => {
  const { cluster } = await createTestCluster(t, ['s1'], () => ({
    electionTimeoutMs: 50,
    snapshotEvery: 2,
  }))
  const reply = (...request: StoreRequest) => sendToAny(cluster, request, TEST_TIMEOUT_MS)
  const body = async (...request: StoreRequest) =>
    JSON.parse((await reply(...request)).body) as unknown
  await cluster.start()
  const session = String(JSON.parse((await sendWithRetry(cluster, ['POST', '/sessions'])).body))
  const keys = ['a', '__proto__', 'with%20space', 'x/y', '%2e%2e/voters', '../voters2', '%00']
  await Promise.all(keys.map((key) => body('PUT', `/keys/${key}`, `${key}\né`)))
  t.deepEqual(
    await Promise.all(keys.map((key) => body('DELETE', `/keys/${key}`))),
    keys.map((key) => `${key}\né`),
  )
  // Together, these writes exceed the size of a command.
  const large = Array.from({ length: 8 }, () => reply('PUT', '/keys/large', '\0'.repeat(16_000)))
  for (const response of await Promise.all(large)) t.is(response.status, 200)
  const once = `/keys/a?session=${session}&number=2`
  t.is(await body('POST', once, 'x'), null)
  await cluster.kill()
  await cluster.start()
  t.is((await sendWithRetry(cluster, ['POST', once, 'x'])).body, 'null')
  t.is(await body('GET', '/keys/a'), 'x')
  const invalid: readonly (readonly [number, ...StoreRequest])[] = [
    [409, 'PUT', `/keys/a?session=${session}&number=1`],
    [410, 'PUT', '/keys/a?session=999&number=1'],
    [400, 'PUT', '/keys/a?session=1'],
    [400, 'GET', '/keys/%ff'],
    [400, 'PUT', '/voters', 's9'],
    [400, 'PUT', '/leader', ''],
    [404, 'GET', '/keys/'],
    [413, 'POST', '/keys/large', 'x'.repeat(1000)],
    [413, 'PUT', '/keys/a', 'x'.repeat(100_000)],
  ]
  for (const [status, ...request] of invalid)
    t.like(await reply(...request), { status }, request[1])
})

test('a malformed HTTP request changes nothing', async (t) => {
  const { cluster, portOf } = await createTestCluster(t, ['s1'])
  await cluster.start()
  await sendWithRetry(cluster, ['PUT', '/keys/a', 'intact'])
  const put = (headers: string, body = '', host = 'localhost'): string =>
    `PUT /keys/a HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n${headers}\r\n\r\n${body}`
  const requests = [
    [put('Content-Length: 4', 'caf\xe9'), /^HTTP.1.1 400 .*must be UTF-8/s],
    [put('Origin: http://example.org'), /^HTTP.1.1 403 /],
    [put('Origin: null'), /^HTTP.1.1 403 /],
    [put('Content-Length: 0', '', '127.0.0.1.example.org:1'), /^HTTP.1.1 403 /],
    [put('Content-Length: 9', 'half'), /^HTTP.1.1 400 /],
    [put('Transfer-Encoding: chunked', '4\r\nhalf\r\nzz\r\n'), /^HTTP.1.1 400 /],
    ['OPTIONS * HTTP/1.1\r\nHost: localhost\r\n\r\n', /^HTTP.1.1 404 /],
    ['GET /keys/\xe9 HTTP/1.1\r\nHost: localhost\r\n\r\n', /^HTTP.1.1 400 /],
    ['\0\xff\r\n\r\n', /^HTTP.1.1 400 /],
  ] as const
  for (const [request, response] of requests)
    t.regex(await received(net.connect(portOf('s1'), LOOPBACK).end(request, 'latin1')), response)
  t.is((await sendWithRetry(cluster, ['GET', '/keys/a'])).body, '"intact"')
})

test('a malformed peer message closes the connection and leaves the server unchanged', async (t) => {
  const { cluster, portOf, peerPortOf } = await createTestCluster(t, ['s1', 's2'])
  await cluster.start(['s1'])
  const [dest, source] = [cluster.idOf('s1'), cluster.idOf('s2')]
  const identity = {
    protocolVersion: 1,
    cluster: 'example',
    id: source,
    initialVoters: [dest, source],
  }
  const append = { type: 'AppendEntriesRequest', source, dest, term: 99, prevLogIndex: 0 }
  const withoutEntries = { ...append, prevLogTerm: 0, leaderCommit: 0, readRound: 0 }
  const valid = { ...withoutEntries, entries: [] }
  const malformed = [
    '\0\xff\n\n',
    `POST / HTTP/1.1\r\nHost: x\r\n\r\n${jsonLines(identity, valid)}`,
    jsonLines({ ...identity, cluster: 'other' }, valid),
    ...[
      null,
      { source, dest },
      withoutEntries,
      { ...valid, term: '7' },
      { ...valid, leaderCommit: 1, entries: [{ term: 99, value: 'x' }] },
    ].map((message) => jsonLines(identity, message, valid)),
  ]
  const send = (bytes: string): net.Socket => {
    const socket = net.connect(peerPortOf('s1'), LOOPBACK)
    socket.write(bytes, 'latin1')
    return socket
  }
  const status = async (): Promise<string> =>
    (await sendToPort(portOf('s1'), ['GET', '/status'], TEST_TIMEOUT_MS)).body
  for (const bytes of malformed) await received(send(bytes))
  t.like(JSON.parse(await status()), { term: 0, lastIndex: 0 })
  void received(send(jsonLines(identity, valid)).end())
  await waitFor('the valid message', async () => (await status()).includes('"term":99'))
})

test('a server joins under a new id, and the old leader redirects clients to it', async (t) => {
  const { cluster, portOf } = await createTestCluster(t, ['s1'], () => ({ electionTimeoutMs: 300 }))
  await cluster.start()
  await sendWithRetry(cluster, ['PUT', '/keys/a', 'x'])
  cluster.add('s2')
  await cluster.start()
  const voters = ['s1', 's2'].map(cluster.idOf).join(' ')
  t.like(await sendWithRetry(cluster, ['PUT', '/voters', voters]), { status: 200 })
  const location = await waitFor('a redirect', async () => {
    await sendToAny(cluster, ['PUT', '/leader', cluster.idOf('s2')])
    const url = `http://${LOOPBACK}:${portOf('s1')}/keys/a`
    return (await fetch(url, { redirect: 'manual' })).headers.get('location') ?? undefined
  })
  t.is(location, `http://${LOOPBACK}:${portOf('s2')}/keys/a`)
  t.is((await sendWithRetry(cluster, ['GET', '/keys/a'])).body, '"x"')
})

test('the traces of killed servers contain every vote and acknowledgment that was counted', async (t) => {
  const ids = ['s1', 's2', 's3']
  const { cluster } = await createTestCluster(t, ids, () => ({ snapshotEvery: 3 }), true)
  for (const value of ['a', 'b']) {
    await cluster.start()
    for (const key of ['k', 'l', 'm']) await sendWithRetry(cluster, ['PUT', `/keys/${key}`, value])
    await cluster.kill()
  }
  const traces = await Promise.all(cluster.traces().map(readLocatedLines))
  const lines = traces.flatMap((trace) => trace.lines)
  t.true(lines.some(({ state }) => (state?.commitIndex ?? 0) >= 6))
  for (const { header } of traces) {
    t.deepEqual(header.complete, ['changes', 'steps', 'received'])
    t.deepEqual(auditDeclarations({ ...header, complete: ['steps', 'received'] }, lines), [])
  }
})

/**
 * Creates a certificate and key for `name`, signed by `authority` or else self-signed. The
 * certificate for "nameless" has an empty subject.
 */
const createCertificate = (cwd: string, name: string, authority?: string) => {
  const signed =
    authority === undefined
      ? ''
      : ` -CA ${authority}.pem -CAkey ${authority}.key -addext basicConstraints=CA:false -addext subjectAltName=IP:${LOOPBACK}`
  const command = `req -x509 -newkey ed25519 -nodes -subj ${name === 'nameless' ? '/' : `/CN=${name}`} -keyout ${name}.key -out ${name}.pem${signed}`
  execFileSync('openssl', command.split(' '), { cwd, stdio: 'pipe' })
  return {
    cert: readFileSync(join(cwd, `${name}.pem`)),
    key: readFileSync(join(cwd, `${name}.key`)),
  }
}

test('with TLS, a client needs a signed certificate, and a peer needs one that matches the message source', async (t) => {
  const { cluster, directory, portOf, peerPortOf } = await createTestCluster(
    t,
    ['s1', 's2'],
    (id) => ({
      tls: { ca: 'ca.pem', cert: `${id}.pem`, key: `${id}.key` },
    }),
  )
  const to = { host: LOOPBACK, ca: createCertificate(directory, 'ca').cert }
  const forged = createCertificate(directory, 's2')
  const [s1, s2, client, nameless] = ['s1', 's2', 'client', 'nameless'].map((name) =>
    createCertificate(directory, name, 'ca'),
  )
  await cluster.start()
  const read = (credentials: object | undefined, path: string, id = 's1'): Promise<string> =>
    new Promise((done, fail) => {
      get({ ...to, ...credentials, path, port: portOf(id), agent: false }, (response) =>
        done(text(response)),
      ).on('error', fail)
    })
  await waitFor('a read, which requires both servers', async () =>
    (await Promise.all(cluster.names().map((id) => read(client, '/keys/a', id)))).includes(
      'null\n',
    ),
  )
  const backUp = ['backup', join(directory, 's1.json'), join(directory, 'backup')]
  await waitFor('a backup', () => Promise.resolve(runStore(...backUp).status === 0))
  for (const credentials of [{}, forged]) await t.throwsAsync(read(credentials, '/status'))
  const dest = cluster.idOf('s1')
  const { journalId } = readJournal(join(directory, 's2', 'journal')).identity
  const sendAs = (source: string, credentials: object | undefined, term: number) => {
    const identity = {
      protocolVersion: 1,
      cluster: 'example',
      id: source,
      journalId,
      initialVoters: [dest, cluster.idOf('s2')],
    }
    const message = { type: 'TimeoutNowRequest', source, dest, term }
    const socket = connect({ ...to, ...credentials, port: peerPortOf('s1') })
    return received(socket.end(jsonLines(identity, message)))
  }
  for (const credentials of [{}, forged, client, nameless, s1])
    await sendAs(cluster.idOf('s2'), credentials, 9_000_000)
  await sendAs('no-address', nameless, 9_000_000)
  await sendAs(cluster.idOf('s2'), s2, 1_000_000)
  const term = await waitFor('a high term', async () =>
    /"term":(\d{7})/.exec(await read(client, '/status'))?.at(1),
  )
  t.true(Number(term) < 9_000_000)
})

test('a server closes a connection with a pipelined request, and keeps long commands out of its status', async (t) => {
  const { cluster, portOf } = await createTestCluster(t, ['s1'])
  await cluster.start()
  await sendWithRetry(cluster, ['PUT', '/keys/a', 'x'.repeat(16_000)])
  const host = `Host: ${LOOPBACK}\r\n`
  for (const headers of [host, '', `${host}Expect: x\r\n`]) {
    const socket = net.connect(portOf('s1'), LOOPBACK)
    socket.write(`GET /keys/a HTTP/1.1\r\n${host}\r\nDELETE /keys/a HTTP/1.1\r\n${headers}\r\n`)
    t.is(await received(socket), '')
  }
  const { body } = await sendWithRetry(cluster, ['GET', '/status'])
  t.regex(body, /16016 characters/)
  t.notRegex(body, /xxx|delete/)
})
