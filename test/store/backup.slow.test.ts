/** End-to-end tests of the example store's `backup` and `restore` commands. */
import { once } from 'node:events'
import { existsSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { get, type IncomingMessage } from 'node:http'
import { join } from 'node:path'
import test from 'ava'
import {
  findLeader,
  sendToPort,
  sendWithRetry,
  waitFor,
} from '../../examples/store/cluster/Client.ts'
import { LOOPBACK } from '../../examples/store/cluster/Cluster.ts'
import { MAX_VALUE_LENGTH } from '../../examples/store/Store.ts'
import { assertRefused, runStore } from './runStore.ts'
import { createTestCluster } from './TestCluster.ts'

test('a backup through a follower restores as a new cluster, unless it is incomplete', async (t) => {
  const names = ['s1', 's2', 's3']
  const { directory, cluster, portOf } = await createTestCluster(t, names, () => ({
    electionTimeoutMs: 300,
  }))
  const [file, config] = [join(directory, 'backup'), join(directory, 's1.json')]
  assertRefused(t, ['backup', config, file], /could not save a backup from .*ECONNREFUSED/)
  await cluster.start(['s1'])
  assertRefused(t, ['backup', config, file], /does not know the leader/)
  await cluster.start()
  await sendWithRetry(cluster, ['PUT', '/keys/greeting', 'héllo'])
  await waitFor('a backup', async () => {
    const leader = await findLeader(cluster)
    const follower = join(directory, leader?.name === 's1' ? 's2.json' : 's1.json')
    return runStore('backup', follower, file).stdout === `saved ${file}\n`
  })
  await cluster.kill()

  const old = JSON.parse(readFileSync(config, 'utf8')) as object
  const configure = (overrides: object): void =>
    writeFileSync(config, JSON.stringify({ ...old, directory: 'restored', ...overrides }))
  const [restore, initialVoters] = [['restore', config, file], [cluster.idOf('s1')]]
  configure({ cluster: 'new' })
  assertRefused(t, restore, /begins with one voter/)
  configure({ initialVoters })
  assertRefused(t, restore, /Choose a new name/)
  t.false(existsSync(join(directory, 'restored')))
  configure({ cluster: 'new', initialVoters })
  t.like(runStore(...restore), { status: 0, stderr: '' })
  await cluster.start(['s1'])
  const body = await waitFor('a leader', async () => {
    const response = await sendToPort(portOf('s1'), ['GET', '/keys/greeting'])
    return response.status === 200 && response.body
  })
  t.is(body, '"héllo"')

  configure({ cluster: 'new', initialVoters, directory: 'other' })
  truncateSync(file, statSync(file).size - 1)
  assertRefused(t, restore, /backup:3: the backup is incomplete/)
})

test('a server sends one backup at a time, and another once its client has left', async (t) => {
  const { cluster, portOf } = await createTestCluster(t, ['s1'])
  await cluster.start()
  // The backup must not fit in the sockets' buffers, and JSON takes six bytes for each of these characters.
  const value = '\u0001'.repeat(MAX_VALUE_LENGTH)
  for (let k = 0; k < 200; k++) await sendWithRetry(cluster, ['PUT', `/keys/${k}`, value])
  const unread = get({ host: LOOPBACK, port: portOf('s1'), path: '/backup' })
  const [response] = (await once(unread, 'response')) as [IncomingMessage]
  t.is(response.statusCode, 200)
  t.like(await sendToPort(portOf('s1'), ['GET', '/backup']), {
    status: 503,
    body: '{"error":"another backup is in progress; retry later"}',
  })
  response.destroy()
  t.regex((await sendWithRetry(cluster, ['GET', '/backup'])).body.slice(-100), /"endsBackup":true/)
})
