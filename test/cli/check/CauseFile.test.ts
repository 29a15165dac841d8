import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { specIo } from '../specIo.ts'

const header = '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}'
const timeout = (server: string, term: number): string =>
  `{"server":"${server}","action":"Timeout","state":{"currentTerm":${term}},"sent":[]}`
const invalidStep = '{"server":"s1","action":"BecomeLeader","sent":[]}'

const textOf = (...lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('')

const run = textOf(header, timeout('s1', 1), timeout('s2', 1), timeout('s1', 2), invalidStep)

/** Runs `check` and returns the exit code, the output, and a function that reads written files. */
const check = async (files: Readonly<Record<string, string>>, ...args: readonly string[]) => {
  const { io, stdout, stderr, files: written } = specIo(files)
  const code = await main(['check', ...args], io)
  const read = (file: string): string => written.get(file) ?? 'not written'
  return { code, stdout: stdout(), stderr: stderr(), read }
}

test('--cause writes a minimized trace that reproduces the deviation', async (t) => {
  const { stdout, read } = await check(
    { 'run.ndjson': run },
    'run.ndjson',
    '--cause',
    'c',
    '--json',
  )
  t.is(read('c'), textOf(header, timeout('s1', 1), invalidStep))
  t.like(JSON.parse(stdout), [{ written: { file: 'c', events: 2 } }])
  const again = await check({ c: read('c') }, 'c')
  t.regex(
    again.stdout,
    /^c:3: conformance: deviates .*\n {2}s1 became leader with votes from \{s1\}/,
  )
})

test('--cause works on standard input', async (t) => {
  const { io, files } = specIo({ '-': run }, { isFile: () => Promise.resolve(false) })
  t.is(await main(['check', '-', '--cause', 'c'], io), 1)
  t.is(files.get('c'), textOf(header, timeout('s1', 1), invalidStep))
})

test('--cause merges per-server files into one trace', async (t) => {
  const message =
    '{"type":"RequestVoteRequest","source":"s1","dest":"s2","term":1,"lastLogIndex":0,"lastLogTerm":0,"leadershipTransfer":false}'
  const request = `{"server":"s1","action":"RequestVote","sent":[${message}]}`
  const response = `{"server":"s2","action":"HandleRequestVoteRequest","message":${message}`
  const files = {
    s1: textOf(header, timeout('s1', 1), request),
    s2: textOf(header, `${response},"state":{"votedFor":"s3"}}`),
    s3: textOf(header, timeout('s3', 1)),
  }
  const mergedHeader = header.replace(/}$/, ',"complete":[],"order":"per-server"}')
  const { code, read } = await check(files, 's1', 's2', 's3', '--cause', 'c')
  t.is(code, 1)
  t.is(
    read('c'),
    textOf(mergedHeader, timeout('s1', 1), request, `${response},"state":{"votedFor":"s3"}}`),
  )
})

const rejects = test.macro({
  exec: async (t, args: readonly string[], message: string) => {
    const { code, stderr, stdout } = await check({ 'run.ndjson': run, other: run }, ...args)
    t.deepEqual([code, stderr, stdout], [2, `${message}\n`, ''])
  },
  title: (title = '') => `--cause rejects ${title}`,
})

test(
  'an existing output file',
  rejects,
  ['run.ndjson', '--cause', 'other'],
  'other: the file already exists; remove it or choose another name',
)
test(
  'several runs',
  rejects,
  ['run.ndjson', 'other', '--cause', 'c'],
  '--cause supports only one run, but 2 were given; check each run separately',
)
