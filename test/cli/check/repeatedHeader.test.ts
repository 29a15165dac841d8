/** Tests the note about a second run that was appended to a trace. */
import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { specIo } from '../specIo.ts'

const HEADER = { format: 'raft-trace', version: 1, servers: ['s1', 's2'] }

const timeout = (currentTerm: number, server = 's1') => ({
  server,
  action: 'Timeout',
  state: { currentTerm, votedFor: server, role: 'Candidate' },
})
const RESTART = { server: 's1', action: 'Restart' }
const RUN = [HEADER, timeout(1), timeout(2)]

/** Checks one run, and returns its exit code and the line at which a second run may begin. */
const check = async (files: Readonly<Record<string, readonly object[]>>, ...flags: string[]) => {
  const texts = Object.entries(files).map(([name, lines]): [string, string] => [
    name,
    lines.map((line) => `${JSON.stringify(line)}\n`).join(''),
  ])
  const { io, stdout } = specIo(Object.fromEntries(texts))
  const code = await main(['check', ...Object.keys(files), ...flags], io)
  return [code, /(\S+) repeats the header, .* second run begins at that line/.exec(stdout())?.[1]]
}

test('a failure after a repeated header names that header', async (t) => {
  const run = [...RUN, ...RUN, ...RUN]
  t.deepEqual(await check({ run }), [1, 'run:4'])
  t.deepEqual(await check({ run }, '--safety-only'), [1, 'run:4'])
  t.deepEqual(await check({ run }, '--waive', 'TermMonotonicity'), [1, 'run:4'])
  t.deepEqual(await check({ run: [...RUN, ...RUN, RESTART] }), [1, 'run:4'])
})

test('a repeated header is also named with one file per server', async (t) => {
  const files = { s1: [HEADER, timeout(1)], s2: [HEADER, timeout(1, 's2'), timeout(2, 's2')] }
  t.deepEqual(await check({ ...files, s2: [...files.s2, ...files.s2] }), [1, 's2:4'])
})

test('a header that cannot have caused the failure is not named', async (t) => {
  t.deepEqual(await check({ run: [...RUN, HEADER, timeout(3)] }), [0, undefined])
  for (const run of [
    [...RUN, HEADER, RESTART, timeout(1)],
    [...RUN, HEADER, timeout(1, 's2'), RESTART, timeout(1)],
    [...RUN, timeout(1), HEADER, timeout(2)],
    [HEADER, ...RUN, timeout(1)],
  ])
    t.deepEqual(await check({ run }), [1, undefined])
})
