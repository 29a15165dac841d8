/** Servers of `examples/store` as processes: what they answer, and whom. Certificates are made by openssl. */
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { get } from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { connect } from 'node:tls'
import test, { type ExecutionContext } from 'ava'
import type { Config } from '../../examples/store/Config.ts'
import { ask, insist, type Question, until } from '../../examples/store/cluster/Client.ts'
import { clusterOf, freePorts, LOOPBACK, placesOf } from '../../examples/store/cluster/Cluster.ts'
import { PATIENCE_MS } from '../patience.ts'
import { folderOf } from './folder.ts'

const planned = async (
  t: ExecutionContext,
  ids: readonly string[],
  config: (id: string) => Partial<Config>,
) => {
  const [folder, servers] = [folderOf(t), placesOf(ids, await freePorts())]
  const cluster = clusterOf({ folder, servers, isRecorded: false, config })
  t.teardown(() => cluster.kill())
  return { folder, servers, cluster }
}

test('a server answers each write of a batch, executes a request of a session once, and refuses nonsense', async (t) => {
  const { cluster } = await planned(t, ['s1'], () => ({
    electionTimeout: 50,
    snapshotEvery: 2,
    batchInterval: 20,
  }))
  const reply = (...question: Question) => ask(cluster, question, PATIENCE_MS)
  const body = async (...question: Question) =>
    JSON.parse((await reply(...question)).body) as unknown
  await cluster.start()
  const session = (await insist(cluster, ['POST', '/sessions'])).body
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
  t.is((await insist(cluster, ['POST', once, 'x'])).body, 'null')
  t.is(await body('GET', '/keys/a'), 'x')
  const wrong: readonly (readonly [number, ...Question])[] = [
    [409, 'PUT', `/keys/a?session=${session}&number=1`],
    [410, 'PUT', '/keys/a?session=999&number=1'],
    [400, 'PUT', '/keys/a?session=1'],
    [400, 'GET', '/keys/%ff'],
    [400, 'PUT', '/voters', 's9'],
    [400, 'PUT', '/leader', ''],
    [404, 'GET', '/keys/'],
    [413, 'PUT', '/keys/a', 'x'.repeat(100_000)],
  ]
  for (const [status, ...question] of wrong)
    t.like(await reply(...question), { status }, question[1])
  const url = `http://${LOOPBACK}:${cluster.ports.get('s1') ?? 0}/keys/a`
  t.is(
    (await fetch(url, { method: 'POST', headers: { origin: 'http://example.org' } })).status,
    403,
  )
})

const refuses = test.macro(async (t, config: Partial<Config>, why: string) => {
  const { cluster, folder } = await planned(t, ['s1'], () => config)
  await t.throwsAsync(cluster.start(), {
    message: new RegExp(`^s1 ended with 2: .*s1.json: ${why}.*$`),
  })
  t.false(existsSync(join(folder, 's1')))
})
const at = (host: string, port = 1) => ({ host, port, clientPort: 2 })

test(
  'without TLS a server does not listen beyond loopback',
  refuses,
  { servers: { s1: at('0.0.0.0') } },
  '"0.0.0.0" is not a loopback address',
)
test(
  'nor does it speak to a peer there',
  refuses,
  { servers: { s1: at(LOOPBACK), s2: at('127.example.org') } },
  '"127.example.org" is not',
)
test(
  'a wrong field is named',
  refuses,
  { servers: { s1: at(LOOPBACK, 0) } },
  'servers.s1.port is to be a whole number',
)

/** Without an authority it signs itself. */
const certify = (cwd: string, name: string, authority?: string) => {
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

test('with TLS clients need a certificate, and a peer that of the server in whose name it speaks', async (t) => {
  const { cluster, folder, servers } = await planned(t, ['s1', 's2'], (id) => ({
    tls: { ca: 'ca.pem', cert: `${id}.pem`, key: `${id}.key` },
  }))
  const to = { host: LOOPBACK, ca: certify(folder, 'ca').cert }
  const forged = certify(folder, 's2')
  const [s1, s2, client] = ['s1', 's2', 'client'].map((name) => certify(folder, name, 'ca'))
  await cluster.start()
  const read = (as: object | undefined, path: string, id = 's1'): Promise<string> =>
    new Promise((done, fail) => {
      get({ ...to, ...as, path, port: servers[id]?.clientPort, agent: false }, (response) =>
        done(text(response)),
      ).on('error', fail)
    })
  await until('a read, which takes both', async () =>
    (await Promise.all(cluster.ids.map((id) => read(client, '/keys/a', id)))).includes('null\n'),
  )
  for (const as of [{}, forged]) await t.throwsAsync(read(as, '/status'))
  const isHeeded = async (as: object | undefined): Promise<boolean> => {
    const message = { type: 'TimeoutNowRequest', source: 's2', dest: 's1', term: 1_000_000 }
    const socket = connect({ ...to, ...as, port: servers['s1']?.port }).on('error', () => undefined)
    await new Promise((closed) =>
      socket
        .end(`${JSON.stringify(message)}\n`)
        .resume()
        .on('close', closed),
    )
    return /"term":\d{7}/.test(await read(client, '/status'))
  }
  for (const as of [{}, forged, client, s1]) t.false(await isHeeded(as))
  t.true(await isHeeded(s2))
})
