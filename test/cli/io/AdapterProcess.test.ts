import { spawn } from 'node:child_process'
import process from 'node:process'
import { setTimeout as wait } from 'node:timers/promises'
import test from 'ava'
import { shellFor, spawnAdapter } from '../../../src/cli/io/AdapterProcess.ts'
import { TEST_TIMEOUT_MS, TEST_TIMEOUT_S } from '../../Timeout.ts'
import { runnableUrl } from '../../../src/cli/io/PackagePaths.ts'

const MAX_LINE_LENGTH = 1000

/** Sends each line to `command`, and returns the responses and the end of its standard error. */
const exchange = async (command: string, lines: readonly string[], seconds = TEST_TIMEOUT_S) => {
  const adapter = spawnAdapter(command, MAX_LINE_LENGTH)
  const responses: unknown[] = []
  for (const line of lines) responses.push(await adapter.request(line, seconds))
  await adapter.close()
  return { responses, stderrTail: adapter.stderrTail() }
}

const right = (value: string) => ({ _tag: 'Right', right: value })
const left = (predicate: string, kind = 'protocol') => ({
  _tag: 'Left',
  left: { kind, message: `the process ${predicate}` },
})

test('each request returns the next line that the process writes', async (t) => {
  t.deepEqual(await exchange('cat', ['one', 'two']), {
    responses: [right('one'), right('two')],
    stderrTail: '',
  })
})

test('the adapter command runs in a shell', async (t) => {
  const command = 'SUM=$((1 + 1)); while read -r line; do echo "$line $SUM"; done'
  t.deepEqual(await exchange(command, ['a']), { responses: [right('a 2')], stderrTail: '' })
})

test('a process that exits is reported with its exit code and the end of its standard error', async (t) => {
  const { responses, stderrTail } = await exchange('printf %030000d 1 >&2; exit 7', ['a', 'b'])
  t.deepEqual(responses, [left('exited with code 7', 'crash'), left('exited with code 7', 'crash')])
  t.is(stderrTail.length, 16_000)
})

test('a process that is killed is reported with the signal', async (t) => {
  t.deepEqual((await exchange('kill -9 $$', ['a'])).responses, [
    left('was killed by SIGKILL', 'crash'),
  ])
})

test('a process that exits is reported even if a descendant keeps its output open', async (t) => {
  t.deepEqual((await exchange('sleep 600 & exit 3', ['a'])).responses, [
    left('exited with code 3', 'crash'),
  ])
})

test('a process that does not respond in time is killed', async (t) => {
  t.deepEqual((await exchange('sleep 600', ['a'], 1)).responses, [
    left('did not respond within 1 s', 'hang'),
  ])
})

test('a line over the length limit is a failure, with or without a newline', async (t) => {
  const tooLong = [left('wrote a line longer than 1000 characters')]
  t.deepEqual((await exchange('while printf y; do :; done', ['a'])).responses, tooLong)
  t.deepEqual(
    (await exchange('read -r line; printf "%01001d\\n" 1; cat', ['a'])).responses,
    tooLong,
  )
})

test('a line written when no request is pending is a failure', async (t) => {
  const { responses } = await exchange('read -r line; printf "one\\ntwo\\n"; cat', ['a'])
  t.deepEqual(responses, [left('wrote a line when no request was pending: "two"')])
})

test('a process that keeps running after its standard input closes is killed', async (t) => {
  t.deepEqual(await exchange('read -r line; echo "$line"; exec sleep 600', ['a']), {
    responses: [right('a')],
    stderrTail: '',
  })
})

const isAlive = (pid: number): boolean => {
  try {
    return process.kill(pid, 0)
  } catch {
    return false
  }
}

test("SIGTERM to the parent also kills the adapter's child processes", async (t) => {
  const module = runnableUrl('src/cli/io/AdapterProcess.ts').href
  const program = `
    import { spawnAdapter } from ${JSON.stringify(module)}
    const { request } = spawnAdapter('sleep 600 & echo $!; wait', 100)
    console.log((await request('', ${String(TEST_TIMEOUT_S)})).right)
    await request('', ${String(TEST_TIMEOUT_S)})
  `
  const parent = spawn(process.execPath, ['--input-type=module', '-e', program])
  const lines: readonly unknown[] = await parent.stdout.setEncoding('utf8').take(1).toArray()
  const grandchild = Number(lines[0])
  t.true(isAlive(grandchild))
  const ended = new Promise((done) => parent.on('exit', (_code, signal) => done(signal)))
  parent.kill('SIGTERM')
  t.is(await ended, 'SIGTERM')
  for (let ms = 0; ms < TEST_TIMEOUT_MS && isAlive(grandchild); ms += 50) await wait(50)
  t.false(isAlive(grandchild))
})

test.serial('a dozen adapters share one signal handler, and leave none behind', async (t) => {
  const before = process.listenerCount('SIGHUP')
  const adapters = Array.from({ length: 12 }, () => spawnAdapter('cat', MAX_LINE_LENGTH))
  t.true(process.listenerCount('SIGHUP') <= before + 1)
  await Promise.all(adapters.map((adapter) => adapter.close()))
  t.true(process.listenerCount('SIGHUP') <= before)
})

test('on Windows, only Git Bash replaces the default shell', (t) => {
  t.is(shellFor('win32', { MSYSTEM: 'MINGW64' }), 'sh')
  t.is(shellFor('win32', {}), true)
  t.is(shellFor('linux', { MSYSTEM: 'MINGW64' }), true)
})
