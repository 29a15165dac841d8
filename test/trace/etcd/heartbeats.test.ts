/** Checks the heartbeats in a recorded etcd log that is split into one file per server. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { specIo } from '../../cli/specIo.ts'

/** Server 1 appends index 6 on line 125, and commits it on line 171 after a response from server 3. */
const lines = readFileSync('traces/libraries/etcd-3.7.0-trace-log.ndjson', 'utf8').split('\n')

/** Replaces a pattern in the lines with the given numbers, which start at 1. */
const edited = (numbers: readonly number[], pattern: RegExp, replacement: string) =>
  lines.map((line, k) => (numbers.includes(k + 1) ? line.replace(pattern, replacement) : line))

const check = async (log: readonly string[]) => {
  const files = Object.fromEntries(
    ['1', '2', '3', '4'].map((id) => [
      `${id}.ndjson`,
      `${log.filter((line) => line.includes(`"nid":"${id}","state"`)).join('\n')}\n`,
    ]),
  )
  const { io, stdout, stderr } = specIo(files)
  const code = await main(['check', ...Object.keys(files)], io)
  return { code, output: stdout() + stderr() }
}

test('per-server etcd logs pass with a heartbeat to a lagging follower', async (t) => {
  const { code, output } = await check(lines)
  t.is(code, 0, output)
})

// Trying all empty requests of the term for each heartbeat would also take quadratic time.
test('an etcd heartbeat does not match an empty request with another commit index', async (t) => {
  const { code, output } = await check(edited([167], /"commit":5,"vote"/, '"commit":2,"vote"'))
  // The leader may have sent such a heartbeat after its last logged line.
  t.is(code, 3, output)
  t.regex(output, /^3\.ndjson:40: conformance: inconclusive/m)
})

test('an etcd follower that commits more than a heartbeat allows does not pass', async (t) => {
  const { code, output } = await check(
    edited([168, 169, 190, 191, 192, 199], /"commit":5\}/, '"commit":6}'),
  )
  t.not(code, 0, output)
  t.regex(output, /^3\.ndjson:40: conformance: /m)
})

test('detects an etcd leader whose heartbeat exceeds its commit index', async (t) => {
  const { code, output } = await check(edited([150], /"commit":5,"vote"/, '"commit":6,"vote"'))
  t.is(code, 1, output)
  t.regex(output, /^1\.ndjson:75: /m)
})

test('detects an etcd leader that commits after heartbeat responses alone', async (t) => {
  const { code, output } = await check(
    edited([170], /MsgAppResp(.*"index"):6/, 'MsgHeartbeatResp$1:0'),
  )
  t.is(code, 1, output)
  t.regex(output, /^1\.ndjson:87: /m)
})
