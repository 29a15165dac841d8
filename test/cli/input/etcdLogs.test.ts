/** Tests etcd logs that other loggers share, or whose events differ from those of etcd-io/raft. */
import { gzipSync } from 'node:zlib'
import test from 'ava'
import { bytesOf, check, ETCD, latin1, VIOLATING, withPrefix } from './SavedFiles.ts'

/** An event of the leader, which has term 2 and commitIndex 3. */
const LAST = ETCD.replace(/[^]*\n(?=.)/, '')
const ZEROS = '\0'.repeat(LAST.length)

const inDockerLog = (log: string): string => JSON.stringify({ log, stream: 'stderr' })

test('the lines of other loggers are skipped', async (t) => {
  const clean = await check(ETCD.replace('\n', '\n\n'))
  t.is(clean.code, 0)
  for (const other of [
    '{Term:2 Vote:1 Commit:3}',
    'applied key café',
    '{"level":"info","key":"café"}',
    'INFO\tapplied\t{"index": 3} in 2 ms',
    '{"tag":"trace","span":7}',
    '{"level":"info","format":"json"}',
    '{"level":"info","server":"1","action":"Restart"}',
    '{"name":"status","nid":"1","role":"StateLeader"}',
    'applied key \0\0\0\0\0\0\0\x1f',
  ]) {
    t.deepEqual(await check(latin1(ETCD.replace('\n', `\n${other}\n`))), clean, other)
    t.like(await check(latin1(`${other}\n${ETCD}${other}`)), { code: 0 }, other)
  }
})

test("events may follow a logger's prefix", async (t) => {
  t.deepEqual(await check(withPrefix(ETCD)), await check(ETCD))
  const faulty = ETCD.replaceAll('"role":"StateLeader","log":4', '"role":"StateLeader","log":9')
  const report = await check(faulty)
  t.is(report.code, 1)
  t.deepEqual(await check(withPrefix(faulty)), report)
})

for (const [from, to, cause] of [
  [
    /"State(?=[FCL])/g,
    '"',
    'event.role is "Follower", expected one of StateFollower, StatePreCandidate,',
  ],
  [
    '"nid":"1"',
    '"nid":10276657743932975000',
    'event.nid is 10276657743932975000, expected a server ID (a string);',
  ],
  ['"to":"2"', '"to":2', 'event.msg.to is 2, expected a server ID (a string);'],
  ['[["1"', '[[1', 'event.conf[0][0] is 1, expected a server ID (a string);'],
  ['"log":0', '"log":0,"msg":null', 'event.msg is null, expected a JSON object;'],
  ['"vote":"0",', '', 'event.state.vote is missing, expected a server ID (a string);'],
  [
    '"cc":{}',
    '"cc":{"changes":[{"nid":"4","action":"Add"}]}',
    'event.prop.cc.changes[0].action is "Add", expected one of',
  ],
  [/\n\{"event"/, '\n{"Event"', 'event is missing, expected a JSON object;'],
  [/"trace"\}(?=\n$)/, '"trace","tag":"raft"}', 'an object has the key "tag" twice'],
] as const)
  test(`an etcd log is rejected if ${cause}`, async (t) => {
    const { code, output } = await check(ETCD.replace(from, to))
    t.is(code, 2)
    t.true(output.replace(/^run:\d+: /, '').startsWith(cause), output)
  })

for (const [name, text, cause] of [
  ['no tags', ETCD.replaceAll(',"tag":"trace"', ''), /^run:1: .* etcd-io\/raft without its tag/],
  [
    'a misspelled first event',
    ETCD.replace('InitState', 'initState'),
    /expected InitState.*the unknown event "initState" on line 1 was skipped/,
  ],
  ["Docker's wrapper", ETCD.replace(/.+/g, inDockerLog), /^run:1: .* inside a string/],
  ['one wrapped event', ETCD + inDockerLog(LAST), /^run:61: .* inside a string/],
  [
    'a quoted event',
    `${ETCD}level=info msg=${JSON.stringify(LAST)}\n`,
    /^run:61: .* inside a string/,
  ],
  ['one untagged event', ETCD + LAST.replace(',"tag":"trace"', ''), /^run:61: .* without its tag/],
  ['another tag', ETCD + LAST.replace('"trace"', '"TRACE"'), /^run:61: .* without its tag/],
  ['an erased event', `${ETCD}${ZEROS}INFO started\n`, /^run:61: zero bytes begin at column 1,/],
  ['a line of zeros', ETCD.replace('\n', `\n${ZEROS}\n`), /^run:2: zero bytes begin/],
  ['gzip after text', bytesOf(ETCD, 'INFO bye', gzipSync(LAST)), /^run:61: .* with gzip/],
  ['a raft-trace after it', ETCD + VIOLATING, /^run:61: the line belongs to a raft-trace/],
  ['a raft-trace before it', `starting\n${VIOLATING}${ETCD}`, /^run:2: .* a raft-trace/],
  ['the events of a raft-trace', ETCD + VIOLATING.replace(/.*\n/, ''), /^run:61: .* a raft-trace/],
  ['a long preamble', 'starting\n'.repeat(1001) + ETCD, /at most 1000 precede its first event/],
] as const)
  test(`the error for an etcd log with ${name} names that cause`, async (t) => {
    const { code, output } = await check(text)
    t.is(code, 2)
    t.regex(output, cause)
  })

for (const [name, from, to, rule] of [
  ['BecomeFollower', '"term":2', '"term":0', /TermMonotonicity/],
  ['BecomeCandidate', '"term":2', '"term":1', /TermMonotonicity/],
  ['BecomeFollower', '"vote":"1"', '"vote":"0"', /VoteRetention/],
  ['Commit', '"commit":3', '"commit":2', /commitIndex-lower/],
] as const)
  test(`a last event ${name} with ${to} after ${from} fails the run`, async (t) => {
    const { code, output } = await check(ETCD + LAST.replace('Replicate', name).replace(from, to))
    t.is(code, 1)
    t.regex(output, rule)
  })
