/** End-to-end tests of the example store's HTTP API, configuration, and TLS. Requires openssl. */
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { get } from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { connect } from 'node:tls'
import test, { type ExecutionContext } from 'ava'
import type { Config } from '../../examples/store/Config.ts'
import {
  sendToAny,
  sendWithRetry,
  type StoreRequest,
  waitFor,
} from '../../examples/store/cluster/Client.ts'
import {
  createStoreCluster,
  reservePorts,
  LOOPBACK,
  assignAddresses,
} from '../../examples/store/cluster/Cluster.ts'
import { auditDeclarations, readLocatedLines } from '../integrations/recorders/declarations.ts'
import { TEST_TIMEOUT_MS } from '../timeout.ts'
import { temporaryDirectory } from './temporaryDirectory.ts'

const createTestCluster = async (
  t: ExecutionContext,
  ids: readonly string[],
  config: (id: string) => Partial<Config>,
  recordTraces = false,
) => {
  const [directory, servers] = [temporaryDirectory(t), assignAddresses(ids, await reservePorts())]
  const cluster = createStoreCluster({ directory, servers, recordTraces, config })
  t.teardown(() => cluster.kill())
  return { directory, servers, cluster }
}

test('a server responds to each batched write, executes a session request once, and rejects invalid requests', async (t) => {
  const { cluster } = await createTestCluster(t, ['s1'], () => ({
    electionTimeout: 50,
    snapshotEvery: 2,
    batchInterval: 20,
  }))
  const reply = (...request: StoreRequest) => sendToAny(cluster, request, TEST_TIMEOUT_MS)
  const body = async (...request: StoreRequest) =>
    JSON.parse((await reply(...request)).body) as unknown
  await cluster.start()
  const session = (await sendWithRetry(cluster, ['POST', '/sessions'])).body
  const keys = ['a', '__proto__', 'with%20space', 'x/y']
  await Promise.all(keys.map((key) => body('PUT', `/keys/${key}`, `${key}\né`)))
  t.deepEqual(
    await Promise.all(keys.map((key) => body('DELETE', `/keys/${key}`))),
    keys.map((key) => `${key}\né`),
  )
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
    [413, 'PUT', '/keys/a', 'x'.repeat(100_000)],
  ]
  for (const [status, ...request] of invalid)
    t.like(await reply(...request), { status }, request[1])
  const url = `http://${LOOPBACK}:${cluster.ports.get('s1') ?? 0}/keys/a`
  t.is(
    (await fetch(url, { method: 'POST', headers: { origin: 'http://example.org' } })).status,
    403,
  )
})

test('the traces of killed servers contain every vote and acknowledgment that was counted', async (t) => {
  const ids = ['s1', 's2', 's3']
  const { cluster } = await createTestCluster(t, ids, () => ({ snapshotEvery: 3 }), true)
  for (const value of ['a', 'b']) {
    await cluster.start()
    for (const key of ['k', 'l', 'm']) await sendWithRetry(cluster, ['PUT', `/keys/${key}`, value])
    await cluster.kill()
  }
  const traces = await Promise.all(cluster.traces.map(readLocatedLines))
  const lines = traces.flatMap((trace) => trace.lines)
  t.true(lines.some(({ state }) => (state?.commitIndex ?? 0) >= 6))
  for (const { header } of traces) {
    t.deepEqual(header.complete, ['changes', 'steps', 'received'])
    // trace.test.ts checks "changes" against the real state.
    t.deepEqual(auditDeclarations({ ...header, complete: ['steps', 'received'] }, lines), [])
  }
})

const failsToStart = test.macro(async (t, config: Partial<Config>, reason: string) => {
  const { cluster, directory } = await createTestCluster(t, ['s1'], () => config)
  await t.throwsAsync(cluster.start(), {
    message: new RegExp(`^s1 exited with code 2: .*s1.json: ${reason}.*$`),
  })
  t.false(existsSync(join(directory, 's1')))
})
const at = (host: string, port = 1) => ({ host, port, clientPort: 2 })

test(
  'a server without TLS does not start with a non-loopback address',
  failsToStart,
  { servers: { s1: at('0.0.0.0') } },
  '"0.0.0.0" is not a loopback address',
)
test(
  'a server without TLS does not start if a peer has a non-loopback address',
  failsToStart,
  { servers: { s1: at(LOOPBACK), s2: at('127.example.org') } },
  '"127.example.org" is not',
)
test(
  'a configuration error names the invalid field',
  failsToStart,
  { servers: { s1: at(LOOPBACK, 0) } },
  'servers.s1.port must be an integer',
)

/** Creates a certificate and key for `name`, signed by `authority` or else self-signed. */
const createCertificate = (cwd: string, name: string, authority?: string) => {
  const signed =
    authority === undefined
      ? ''
      : ` -CA ${authority}.pem -CAkey ${authority}.key -addext basicConstraints=CA:false -addext subjectAltName=IP:${LOOPBACK}`
  const command = `req -x509 -newkey ed25519 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.pem${signed}`
  execFileSync('openssl', command.split(' '), { cwd, stdio: 'pipe' })
  return {
    cert: readFileSync(join(cwd, `${name}.pem`)),
    key: readFileSync(join(cwd, `${name}.key`)),
  }
}

test('with TLS, a client needs a signed certificate, and a peer needs one that matches the message source', async (t) => {
  const { cluster, directory, servers } = await createTestCluster(t, ['s1', 's2'], (id) => ({
    tls: { ca: 'ca.pem', cert: `${id}.pem`, key: `${id}.key` },
  }))
  const to = { host: LOOPBACK, ca: createCertificate(directory, 'ca').cert }
  const forged = createCertificate(directory, 's2')
  const [s1, s2, client] = ['s1', 's2', 'client'].map((name) =>
    createCertificate(directory, name, 'ca'),
  )
  await cluster.start()
  const read = (credentials: object | undefined, path: string, id = 's1'): Promise<string> =>
    new Promise((done, fail) => {
      get(
        { ...to, ...credentials, path, port: servers[id]?.clientPort, agent: false },
        (response) => done(text(response)),
      ).on('error', fail)
    })
  await waitFor('a read, which requires both servers', async () =>
    (await Promise.all(cluster.ids.map((id) => read(client, '/keys/a', id)))).includes('null\n'),
  )
  for (const credentials of [{}, forged]) await t.throwsAsync(read(credentials, '/status'))
  const isAccepted = async (credentials: object | undefined): Promise<boolean> => {
    const message = { type: 'TimeoutNowRequest', source: 's2', dest: 's1', term: 1_000_000 }
    const socket = connect({ ...to, ...credentials, port: servers['s1']?.port }).on(
      'error',
      () => undefined,
    )
    await new Promise((closed) =>
      socket
        .end(`${JSON.stringify(message)}\n`)
        .resume()
        .on('close', closed),
    )
    return /"term":\d{7}/.test(await read(client, '/status'))
  }
  for (const credentials of [{}, forged, client, s1]) t.false(await isAccepted(credentials))
  t.true(await isAccepted(s2))
})
