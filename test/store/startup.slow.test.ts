/** Tests that a store process refuses to start if it could lose data or its configuration is invalid. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import type { Config } from '../../examples/store/Config.ts'
import { sendWithRetry, waitFor } from '../../examples/store/cluster/Client.ts'
import { assertRefused, runStore } from './runStore.ts'
import { temporaryDirectory } from './temporaryDirectory.ts'
import { createTestCluster } from './TestCluster.ts'

const writeConfig = (directory: string, name: string, overrides: Partial<Config>): string => {
  const file = join(directory, `${name}.json`)
  const id = 's1@127.0.0.1:7410'
  const defaults = { id, cluster: 'test', initialVoters: [id], directory: 'data', tls: null }
  const tuning = { electionTimeoutMs: 50, snapshotEvery: 1000 }
  writeFileSync(file, JSON.stringify({ ...defaults, ...tuning, ...overrides }))
  return file
}

/** Runs a server until it has acknowledged three writes, and returns its files. */
const afterThreeWrites = async (t: ExecutionContext, snapshotEvery: number) => {
  const config = () => ({ electionTimeoutMs: 50, snapshotEvery })
  const { directory, cluster } = await createTestCluster(t, ['s1'], config)
  const journal = join(directory, 's1', 'journal')
  await cluster.start()
  for (const key of ['one', 'two', 'three']) await sendWithRetry(cluster, ['PUT', `/keys/${key}`])
  if (snapshotEvery === 1)
    await waitFor('a journal with nothing but a snapshot', () =>
      Promise.resolve(/^.*three.*\n$/.test(readFileSync(journal, 'utf8'))),
    )
  await cluster.kill()
  return { journal, data: join(directory, 's1'), start: ['start', join(directory, 's1.json')] }
}

const flipLastByte = (bytes: Buffer): Buffer =>
  Buffer.concat([bytes.subarray(0, -1), Buffer.of((bytes.at(-1) ?? 0) ^ 1)])

test('a server does not start with a corrupt last byte, a missing record, or a wiped disk', async (t) => {
  const { journal, data, start } = await afterThreeWrites(t, 1000)
  const intact = readFileSync(journal)
  writeFileSync(journal, flipLastByte(intact))
  assertRefused(t, start, /journal:\d+: the record does not match its checksum.*new id/)
  t.deepEqual(readFileSync(journal), flipLastByte(intact))
  writeFileSync(journal, String(intact).replace(/.*two.*\n/g, ''))
  assertRefused(t, start, /journal:\d+: found record \d+ where record \d+ should be/)
  rmSync(data, { recursive: true })
  assertRefused(t, start, /has no journal.*new id/)
  t.false(existsSync(data))
})

test('a server does not start if the last byte of its snapshot is corrupt', async (t) => {
  const { journal, start } = await afterThreeWrites(t, 1)
  writeFileSync(journal, flipLastByte(readFileSync(journal)))
  assertRefused(t, start, /journal:1: the record does not match its checksum/)
})

test('two servers cannot share a data directory, at the same time or one after the other', async (t) => {
  const { directory, cluster } = await createTestCluster(t, ['s1'])
  const other = writeConfig(directory, 's2', { id: cluster.idOf('s2'), directory: 's1' })
  await cluster.start()
  assertRefused(t, ['start', other], /is in use by a running server/)
  await cluster.kill()
  assertRefused(t, ['start', other], /belongs to s1@\S+, not s2@/)
})

test('init creates a data directory only once', (t) => {
  const file = writeConfig(temporaryDirectory(t), 's1', {})
  t.like(runStore('init', file), { status: 0, stderr: '' })
  assertRefused(t, ['init', file], /already has a journal/)
  assertRefused(t, [file], /expected "init CONFIG"/)
})

const rejectsConfig = test.macro((t, overrides: Partial<Config>, message: RegExp) => {
  const directory = temporaryDirectory(t)
  assertRefused(t, ['init', writeConfig(directory, 's1', overrides)], message)
  t.false(existsSync(join(directory, 'data')))
})

test(
  'a server needs TLS for a non-loopback address',
  rejectsConfig,
  { id: 's1@0.0.0.0:7410' },
  /s1.json: "0.0.0.0" is not a loopback address/,
)
test(
  'a server needs TLS if a peer has a non-loopback address',
  rejectsConfig,
  { initialVoters: ['s2@127.example.org:7410'] },
  /s1.json: "127.example.org" is not a loopback address/,
)
test(
  'a configuration error names the invalid field',
  rejectsConfig,
  { snapshotEvery: 0 },
  /s1.json: snapshotEvery must be an integer/,
)
