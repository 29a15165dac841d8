/**
 * Exercises the code that depends on the operating system. The GitHub workflow also runs these tests
 * on Windows, in Git Bash.
 */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { spawnAdapter } from '../src/cli/io/AdapterProcess.ts'
import { createJournal, openJournal, repairJournal } from '../src/node/Node.ts'
import { scratchDirectory } from './node/Helpers.ts'

/** Runs the command-line program, and rejects unless it exits with 0. */
const run = (...args: readonly string[]) =>
  promisify(execFile)(process.execPath, ['build/src/cli/bin.js', ...args])

test('a journal can be created, locked, replaced, truncated and repaired', async (t) => {
  const directory = join(scratchDirectory(t), 'new parent', 's1')
  createJournal(directory, { cluster: 'c', id: 's1', initialVoters: ['s1'] })
  const first = openJournal(directory)
  t.throws(() => openJournal(directory), { message: /is in use/ })
  t.deepEqual(await first.replace([{ currentTerm: 1 }]), E.right(undefined))
  await first.close()

  const path = join(directory, 'journal')
  const second = openJournal(directory)
  await second.append([{ currentTerm: 2 }])
  await second.close()
  fs.truncateSync(path, fs.statSync(path).size - 1)

  const third = openJournal(directory)
  await third.append([{ currentTerm: 3 }])
  await third.close()
  fs.appendFileSync(path, Buffer.alloc(100))
  t.is(repairJournal(directory).discardedBytes, 100)

  const fourth = openJournal(directory)
  await fourth.close()
  t.deepEqual(fourth.recover(), [{ currentTerm: 1 }, { currentTerm: 3 }])
})

test('an adapter that ignores the end of its input is killed, and not only its shell', async (t) => {
  // The adapter holds a connection open for as long as it lives.
  const server = createServer().listen(0, '127.0.0.1')
  t.teardown(() => void server.close())
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const script = join(scratchDirectory(t), 'my adapter.cjs')
  fs.writeFileSync(script, `require('node:net').connect(${port}, '127.0.0.1')`)
  const adapter = spawnAdapter(`node "${script}" && exit`, 100)
  const [socket] = (await once(server, 'connection')) as [Socket]
  const ended = new Promise((done) => socket.resume().on('error', done).on('close', done))
  await Promise.all([adapter.close(), ended])
  t.true(socket.destroyed)
})

test('the command of an adapter can set a variable and use single quotes', async (t) => {
  const script = 'process.stdin.once("data", () => console.log(process.env.RAFT_BUG))'
  const adapter = spawnAdapter(`RAFT_BUG='lost vote' node --eval '${script}'`, 100)
  t.teardown(adapter.close)
  t.deepEqual(await adapter.request('', 600), E.right('lost vote'))
})

test('fuzz drives an adapter from several processes', async (t) => {
  const { stdout } = await run(
    'fuzz',
    '--adapter',
    'node examples/adapters/raft.mjs',
    '--only',
    'search',
    '--runs',
    '2',
    '--jobs',
    '2',
    '--response-timeout',
    '600',
    '--json',
  )
  t.like(JSON.parse(stdout), { verdict: 'passed' })
})

test('check reads the files that simulate writes, and replaces its report', async (t) => {
  const directory = join(scratchDirectory(t), 'my traces')
  fs.mkdirSync(directory)
  await run('simulate', '--steps', '200', '--per-server', '--out', join(directory, 'run.ndjson'))
  const report = join(directory, 'report.xml')
  fs.writeFileSync(report, '<testsuites tests="0"/>')
  await run('check', directory, '--junit', report)
  t.regex(fs.readFileSync(report, 'utf8'), /tests="1" failures="0"/)
})
