/** Tests of the transport with mutual TLS. Requires openssl. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { type TcpSettings, tcpTransport } from '../../src/node/Node.ts'
import { voteRequest } from '../raft/fixtures.ts'
import { eventually, scratchDirectory } from './helpers.ts'
import { onFreePort } from './sockets.ts'

test('with TLS, each end needs a signed certificate for the name in its id', async (t) => {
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
      const transport = tcpTransport({ tls })
      const events: string[] = []
      await transport.listen({
        identity: { cluster: 'c', id, initialVoters: [] },
        electionTimeoutMs: 3_600_000,
        maxBytesInFlight: 1024,
        receive: (_value, from) => void events.push(`message from ${from}`),
        warn: (warning) => events.push(warning),
      })
      t.teardown(transport.close)
      return { id, transport, events }
    })
  const [s1, s2] = [certify('s1'), certify('s2')]
  const handshake = /^a TLS handshake failed/
  for (const [sender, recipient, expected] of [
    [s2, s1, /^message from s2@/],
    [s1, s1, /common name does not match s2@/],
    [certify('s2', ''), s1, handshake],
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
