import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { specIo } from '../specIo.ts'

const header = '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}'
const timeout = (server: string, term: number): string =>
  `{"server":"${server}","action":"Timeout","state":{"currentTerm":${term}},"sent":[]}`
const wrong = '{"server":"s1","action":"BecomeLeader","sent":[]}'

const textOf = (...lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('')

const run = textOf(header, timeout('s1', 1), timeout('s2', 1), timeout('s1', 2), wrong)

/** Checks files; what it ends with, what it says, and how to read what was written. */
const check = async (files: Readonly<Record<string, string>>, ...args: readonly string[]) => {
  const { io, stdout, stderr, files: written } = specIo(files)
  const code = await main(['check', ...args], io)
  const read = (file: string): string => written.get(file) ?? 'not written'
  return { code, stdout: stdout(), stderr: stderr(), read }
}

test('the lines before a divergence are a trace that conforms', async (t) => {
  const { code, stdout, read } = await check({ 'run.ndjson': run }, 'run.ndjson', '--prefix', 'p')
  t.is(code, 1)
  t.regex(stdout, /\n {2}p: 3 events before the divergence, which conform\n/)
  const prefix = read('p')
  t.is(prefix, run.slice(0, run.indexOf(wrong)))
  t.is((await check({ p: prefix }, 'p')).code, 0)
})

test('the lines that lead to a divergence are as few as it takes, and diverge again', async (t) => {
  const { stdout, read } = await check(
    { 'run.ndjson': run },
    'run.ndjson',
    '--cause',
    'c',
    '--json',
  )
  t.is(read('c'), textOf(header, timeout('s1', 1), wrong))
  t.like(JSON.parse(stdout), [
    { followUp: { cause: { file: 'c', events: 2 }, command: 'raft-conformance check c' } },
  ])
  const again = await check({ c: read('c') }, 'c')
  t.regex(
    again.stdout,
    /^c:3: [^\n]* at event 2, on server s1[^\n]*\n {2}Figure 2: a candidate leads.*\n {2}BecomeLeader\("s1"\) is not/,
  )
})

test('without either, the command that shows the divergence again is told', async (t) => {
  const { stdout } = await check({ "it's run": run }, "it's run", '--per-line', '500')
  t.regex(stdout, /\n {2}To see it again: raft-conformance check 'it'\\''s run' --per-line 500\n/)
})

test('what diverges at once has nothing before it', async (t) => {
  const files = { 'run.ndjson': textOf(header, wrong) }
  const { stdout, read } = await check(files, 'run.ndjson', '--prefix', 'p')
  t.regex(stdout, /\n {2}p: not written: no line comes before the divergence\n/)
  t.is(read('p'), 'not written')
})

test('a run of which each server has a log becomes one trace', async (t) => {
  const message =
    '{"type":"RequestVoteRequest","source":"s1","dest":"s2","term":1,"lastLogIndex":0,"lastLogTerm":0,"leadershipTransfer":false}'
  const asks = `{"server":"s1","action":"RequestVote","sent":[${message}]}`
  const answers = `{"server":"s2","action":"HandleRequestVoteRequest","message":${message}`
  const files = {
    s1: textOf(header, timeout('s1', 1), asks),
    s2: textOf(header, `${answers},"state":{"votedFor":"s3"}}`),
    s3: textOf(header, timeout('s3', 1)),
  }
  const flags = ['--prefix', 'p', '--cause', 'c'] as const
  const { code, read } = await check(files, 's1', 's2', 's3', ...flags)
  t.is(code, 1)
  t.is((await check({ p: read('p') }, 'p')).code, 0)
  t.is(read('c'), textOf(header, timeout('s1', 1), asks, `${answers},"state":{"votedFor":"s3"}}`))
})

const refused = test.macro({
  exec: async (t, args: readonly string[], message: string) => {
    const { code, stderr, stdout } = await check({ 'run.ndjson': run, other: run }, ...args)
    t.deepEqual([code, stderr, stdout], [2, `${message}\n`, ''])
  },
  title: (title = '') => `refused: ${title}`,
})

test(
  'a file that exists',
  refused,
  ['run.ndjson', '--prefix', 'other'],
  'other: exists already; move it away, or name another file',
)
test(
  'several runs',
  refused,
  ['run.ndjson', 'other', '--cause', 'c'],
  '--cause is for one run, but 2 are given; check them one by one',
)
test(
  'standard input',
  refused,
  ['-', '--prefix', 'p'],
  '--prefix reads the trace again, which standard input does not allow; write it to a file first',
)
test(
  'one file for both',
  refused,
  ['run.ndjson', '--prefix', 'p', '--cause', 'p'],
  '--prefix and --cause name the same file; name two',
)
