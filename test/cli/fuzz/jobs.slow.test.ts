/** Tests that the real processes of `fuzz --jobs` end with it, and leave their findings behind. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import { TEST_TIMEOUT_S } from '../../Timeout.ts'

/**
 * Starts an endless search with two jobs, and waits until both have saved a finding. Each adapter has a
 * child that ignores its input, and that stays connected to this test for as long as it lives.
 */
const startSearch = async (t: ExecutionContext) => {
  const directory = mkdtempSync(join(tmpdir(), 'fuzz-'))
  const server = createServer().listen(0, '127.0.0.1')
  t.teardown(() => {
    server.close()
    rmSync(directory, { recursive: true })
  })
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const parents: number[] = []
  const ends: Promise<unknown>[] = []
  server.on('connection', (socket: Socket) => {
    ends.push(new Promise((done) => socket.on('error', done).on('close', done)))
    socket.on('data', (pid) => parents.push(Number(pid)))
  })
  const child = join(directory, 'child.py')
  writeFileSync(
    child,
    `import socket, sys\ns = socket.create_connection(("127.0.0.1", ${port}))\ns.send(sys.argv[1].encode())\ns.recv(1)\n`,
  )
  const adapter = `python3 '${child}' $PPID & RAFT_BUG=VotesTwice python3 examples/adapters/raft.py`
  const limits = ['--seconds', '--response-timeout', '--init-timeout']
  const fuzz = spawn(process.execPath, [
    ...'build/src/cli/bin.js fuzz --jobs 2 --only search --save'.split(' '),
    directory,
    '--adapter',
    adapter,
    ...limits.flatMap((flag) => [flag, String(TEST_TIMEOUT_S)]),
  ])
  t.teardown(() => void fuzz.kill())
  const saved = [1, 2].map((seed) => join(directory, `fuzz-seed-${seed}/fuzz-SingleVote.ndjson`))
  while (parents.length < 2 || !saved.every((file) => existsSync(file))) {
    if (fuzz.exitCode !== null) throw new Error(await text(fuzz.stderr))
    await setTimeout(50)
  }
  // The other job shares standard error, which therefore ends only when both processes have.
  const ended = async () => {
    const [stderr] = await Promise.all([text(fuzz.stderr), once(fuzz, 'exit'), ...ends])
    return stderr
  }
  return { fuzz, job: Number(parents.find((pid) => pid !== fuzz.pid)), saved, ended }
}

test.serial('a job that is dismissed while it starts exits quietly', (t) => {
  const args = 'build/src/cli/bin.js fuzz --jobs 2 --adapter false'.split(' ')
  const { status, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' })
  t.is(status, 2)
  t.regex(stderr, /^the adapter failed: .*\n {2}request: .*\n$/)
})

for (const signal of ['SIGINT', 'SIGTERM'] as const)
  test.serial(`${signal} ends every job and adapter`, async (t) => {
    const { fuzz, saved, ended } = await startSearch(t)
    fuzz.kill(signal)
    await ended()
    t.is(fuzz.signalCode, signal)
    t.true(saved.every((file) => existsSync(file)))
  })

test.serial(
  'a killed job ends the command and every adapter, and its findings are listed',
  async (t) => {
    const { fuzz, job, saved, ended } = await startSearch(t)
    process.kill(job, 'SIGKILL')
    const stderr = await ended()
    t.is(fuzz.exitCode, 2)
    t.regex(stderr, /^job 2 ended without a result/m)
    for (const file of saved) t.true(stderr.includes(file), stderr)
  },
)
