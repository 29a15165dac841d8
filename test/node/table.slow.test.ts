import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { resolve } from 'node:path'
import test from 'ava'
import { freePorts } from '../freePorts.ts'
import { eventually, scratchDirectory } from './Helpers.ts'

const PROGRAM = resolve('build/examples/table.js')

/** Starts a server of the table. `ask` repeats a request while the server is starting or changing roles. */
const startServer = (cwd: string, id: string, initialVoter: string, port: number) => {
  execFileSync(process.execPath, [PROGRAM, 'init', id, initialVoter], { cwd })
  const child = spawn(process.execPath, [PROGRAM, 'run', id, String(port)], {
    cwd,
    stdio: 'inherit',
  })
  const exited = once(child, 'exit')
  const ask = (method: string, path: string) =>
    eventually(async () => {
      if (child.exitCode !== null) throw new Error(`${id} exited with code ${child.exitCode}`)
      const response = await fetch(`http://127.0.0.1:${port}${path}`, { method }).catch(() => null)
      if (response === null) return undefined
      const body = await response.text()
      return /NotLeader|OutcomeUnknown/.test(body) ? undefined : (JSON.parse(body) as unknown)
    })
  const stop = async () => {
    child.kill()
    await exited
  }
  return { ask, stop }
}

test("the tutorial's table loads 50 MB, and a new server rebuilds it from a snapshot", async (t) => {
  const directory = scratchDirectory(t)
  const [http1 = 0, http2 = 0, raft1, raft2] = await freePorts(4)
  const s1 = `s1@127.0.0.1:${raft1}`
  const s2 = `s2@127.0.0.1:${raft2}`
  const first = startServer(directory, s1, s1, http1)
  t.teardown(first.stop)
  const second = startServer(directory, s2, s1, http2)
  t.teardown(second.stop)

  t.is(await first.ask('POST', '/load/150'), 150)
  t.is(await first.ask('POST', '/load/50000'), 50_000)
  t.is(await first.ask('PUT', `/voters/${s2}`), 'done')

  for (const n of ['0', '12345', '49999'])
    t.is(await second.ask('GET', `/rows/key${n}`), n.padEnd(1000, '.'))
  t.is(await second.ask('GET', '/rows/key50000'), null)
  t.deepEqual(await second.ask('GET', '/'), { role: 'Leader', rows: 50_000, snapshotsInstalled: 1 })
})
