import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { groupIntoRuns } from '../../../src/check/runs/Grouping.ts'
import { textSource } from '../../../src/check/runs/TraceSources.ts'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { bootstrapped, event } from '../../trace/etcd/Events.ts'

const ndjson = (lines: readonly object[]): string =>
  lines.map((line) => `${JSON.stringify(line)}\n`).join('')

const file = (lines: readonly TraceLine[], header: Partial<TraceHeader> = {}): string =>
  ndjson([{ format: 'raft-trace', version: 1, servers: ['a', 'b', 'c'], ...header }, ...lines])

/** Returns the lines of a server that wins term 1 and logs no messages. */
const wins = (server: string, more: Partial<TraceLine> = {}): readonly TraceLine[] => [
  { server, action: 'Timeout', state: { currentTerm: 1, role: 'Candidate' }, ...more },
  {
    server,
    action: 'HandleRequestVoteResponse',
    state: { currentTerm: 1, role: 'Leader' },
    ...more,
  },
]

const etcdLog = (nid: string): string => {
  const candidate = { role: 'StateCandidate', state: { term: 2, vote: nid, commit: 1 } } as const
  const campaign = [event('BecomeCandidate', candidate), event('Ready', candidate)]
  const events = [...bootstrapped, event('Ready'), ...campaign]
  return ndjson(events.map((it) => ({ tag: 'trace', event: { ...it, nid } })))
}

const [a, b] = [file(wins('a')), file(wins('b'))]
const whole = file([...wins('a'), { server: 'b' }, { server: 'c' }])
const FIVE = { servers: ['a', 'b', 'c', 'd', 'e'] }

type Files = Readonly<Record<string, string>>

const sorted = (name: string): string => name.split(' + ').toSorted().join(' + ')

/** Returns the names of the runs, or the error message, for the files in both orders. */
const groupings = (files: Files) =>
  Promise.all(
    [Object.entries(files), Object.entries(files).toReversed()].map(async (entries) => {
      const runs = await groupIntoRuns(
        entries.map(([name, text]) => textSource(name, text)),
        {},
      )
      if (E.isLeft(runs)) return runs.left.message
      return runs.right
        .map(({ name, run }) =>
          E.isLeft(run) && !(name in files)
            ? `${sorted(run.left.file ?? '')}: ${run.left.message.replace(/,.*/, '')}`
            : sorted(name),
        )
        .toSorted()
    }),
  )

/** A cluster of one server, whose header also lists the servers that could join. */
const GROWING = { initialVoters: ['a'], complete: ['received'] } as const
const MAY_LACK_FILES = { ...GROWING, initialVoters: ['a', 'b', 'c'] }

const INCOMPLETE: Readonly<Record<string, readonly [Files, RegExp]>> = {
  'one file is missing': [{ a, b }, /^no trace file for c,/],
  'several files are missing': [
    { a: file(wins('a'), FIVE), b: file(wins('b'), FIVE) },
    /^no trace file for c or d or e,/,
  ],
  'a file has only a header': [{ a, idle: file([]) }, /^no trace file for /],
  'a file is empty': [{ a, b, c: '' }, /^the file is empty/],
  'the headers differ': [{ a, b: file(wins('b'), { seed: 1 }) }, /^seed is /],
  'a server has two files': [{ a, again: a, b }, /have lines from a,/],
  'each server has a directory': [{ 'a/log': a, 'b/log': b }, /^no trace file for c,/],
  'the headers differ between the directories of two voters': [
    {
      'a/t': file(wins('a'), MAY_LACK_FILES),
      'b/t': file(wins('b'), { ...MAY_LACK_FILES, seed: 1 }),
    },
    /^seed is /,
  ],
  'two servers with their own directories disagree about the initial voters': [
    {
      'a/t': file(wins('a'), GROWING),
      'b/t': file(wins('b'), { ...GROWING, initialVoters: ['b'] }),
    },
    /^initialVoters is .* or pass --separate-runs/,
  ],
  'the header differs in the directory of a joining server': [
    {
      'a/t': file(wins('a'), GROWING),
      'b/t': file([{ server: 'b', message: { source: 'a' } }], { ...GROWING, seed: 1 }),
    },
    /^seed is /,
  ],
  'a server has two directories': [{ 'a/t': a, 'b/t': b, 'old/t': b }, /have lines from b,/],
  'each server has a directory of files': [
    { 'a/1': a, 'a/2': a, 'b/1': b, 'b/2': b },
    /have lines from [ab],/,
  ],
  'a file with only a header is not that of a sender': [
    { b: file([{ server: 'b', message: { source: 'a' } }]), idle: file([]) },
    /^no trace file for a,/,
  ],
  'two servers share a file without messages': [
    { ac: file([...wins('a'), { server: 'c' }]), b },
    /^the file has lines from both/,
  ],
  'two servers share a file': [
    {
      ab: file([...wins('a'), { server: 'b' }]),
      c: file([{ server: 'c', message: { source: 'a' } }]),
    },
    /^the file has lines from both/,
  ],
  'the lines name Raft groups': [
    { a: file(wins('a', { group: 'g' })), b: file(wins('b', { group: 'g' })) },
    /^no trace file for c,/,
  ],
}

for (const [title, [files, error]] of Object.entries(INCOMPLETE))
  test(`the files of one run are not checked separately if ${title}`, async (t) => {
    for (const grouping of await groupings(files)) t.regex(String(grouping), error)
  })

test('two leaders of one term are found if the run may lack a file', async (t) => {
  t.like(await checkTrace({ a, b }, { safetyOnly: true }), { verdict: 'unusable' })
  const header = { initialVoters: ['a', 'b', 'c'], complete: ['received'] } as const
  const files = { a: file(wins('a'), header), b: file(wins('b'), header) }
  t.regex((await checkTrace(files, { safetyOnly: true })).explanation, /violates ElectionSafety/)
})

const alone = (id: string): string => file(wins(id), { servers: [id], initialVoters: [id] })

const SEPARATE: Readonly<Record<string, Files>> = {
  'whole clusters': { x: whole, y: whole },
  'single-server clusters': { x: alone('a'), y: alone('b'), z: alone('a') },
  'runs in which only the same server acts': { x: a, y: a },
  'a whole cluster and short runs': {
    x: whole,
    y: a,
    z: file(wins('b'), { options: ['PreVote'] }),
  },
  'a whole cluster and an unreadable file': { x: whole, y: '' },
}

for (const [title, files] of Object.entries(SEPARATE))
  test(`${title} are separate runs`, async (t) => {
    t.deepEqual(await groupings(files), [Object.keys(files), Object.keys(files)])
  })

const c = file([{ server: 'c' }])

/** Returns a trace of the whole cluster whose first lines look like the file of one server. */
const startingWith = (server: string, first: Partial<TraceLine> = {}): string =>
  file([
    { server, ...first },
    ...Array.from({ length: 500 }, () => ({ server })),
    ...['a', 'b', 'c'].map((id) => ({ server: id })),
  ])

const [idle, founder, spare] = [file([]), file(wins('a'), GROWING), file([], GROWING)]

const oneOfThree = (server: string): string => file([{ server }], MAY_LACK_FILES)

const MIXED: Readonly<Record<string, readonly [Files, readonly string[]]>> = {
  'a whole trace is next to per-server files': [{ a, b, c, whole }, ['a + b + c', 'whole']],
  'a whole trace is next to an incomplete run': [
    { a, b, whole },
    ['a + b: no trace file for c', 'whole'],
  ],
  'each run has a directory for each server': [
    { '1/a/t': a, '1/b/t': b, '1/c/t': c, '2/a/t': a, '2/b/t': b, '2/c/t': c },
    ['1', '2'],
  ],
  'whole traces begin with many lines of different servers': [
    { x: startingWith('a'), y: startingWith('b'), z: startingWith('c') },
    ['x', 'y', 'z'],
  ],
  'one of several single-server tests is idle': [
    { '1/a': founder, '2/a': founder, '3/a': spare },
    ['1/a', '2/a', '3/a'],
  ],
  'the idle tests are as many as the servers that could join': [
    { '1/a': founder, '2/a': spare, '3/a': spare },
    ['1/a', '2/a', '3/a'],
  ],
  'single-server tests use different servers': [
    {
      '1/a': founder,
      '2/b': file(wins('b'), { ...GROWING, initialVoters: ['b'] }),
      '3/a': founder,
    },
    ['1/a', '2/b', '3/a'],
  ],
  'several tests start one of three voters': [
    { '1/a': oneOfThree('a'), '2/a': oneOfThree('a'), '3/b': oneOfThree('b') },
    ['1/a', '2/a', '3/b'],
  ],
  'two tests start different voters, and another starts all': [
    { '1/a': oneOfThree('a'), '2/b': oneOfThree('b'), '3/a': a, '3/b': b, '3/c': c },
    ['1/a', '2/b', '3'],
  ],
  'a single-server test is next to one that starts one of three voters': [
    { '1/a': founder, '2/a': oneOfThree('a'), '3/a': spare },
    ['1/a', '2/a', '3/a'],
  ],
  'a test starts one voter, and an idle test starts two': [
    { '1/a': a, '2/a': idle, '2/b': idle },
    ['1/a', '2'],
  ],
  'an idle test has as many files as another test lacks': [
    { '1/a': a, '1/b': b, '2/a': idle },
    ['1: no trace file for c', '2/a'],
  ],
  'an idle test starts only some servers': [{ whole, '1/a': idle, '1/b': idle }, ['1', 'whole']],
  'an idle test is among tests with one file each': [{ x: a, y: a, idle }, ['idle', 'x', 'y']],
  'a spare server is idle, and another has no file': [{ '1/a': founder, '1/b': spare }, ['1']],
  'an idle server has its own directory': [{ '1/a/t': a, '1/b/t': b, '1/c/t': idle }, ['1']],
  'a test starts one voter, and two others are idle': [
    { '1/a': a, '2/a': idle, '3/a': idle },
    ['1/a', '2/a', '3/a'],
  ],
  'an etcd server has no log': [{ 1: etcdLog('1'), 2: etcdLog('2') }, ['1 + 2']],
  'one directory lacks a file': [
    { '1/a': a, '1/b': b, '2/a': a, '2/b': b, '2/c': c },
    ['1: no trace file for c', '2'],
  ],
}

for (const [title, [files, runs]] of Object.entries(MIXED))
  test(`each run is found if ${title}`, async (t) => {
    t.deepEqual(await groupings(files), [runs, runs])
  })

const receiving = (dest: string): Partial<TraceLine> => ({
  message: { type: 'RequestVoteRequest', source: dest === 'a' ? 'b' : 'a', dest, term: 1 },
})

test('an idle file does not stand in for the forgotten file of a sender', async (t) => {
  const files = { a: file([{ server: 'a', ...receiving('a') }], GROWING), c: spare }
  t.regex((await checkTrace(files)).explanation, /from b, which has no trace file/)
})

test('a file whose first event is invalid is not that of an idle server', async (t) => {
  const files = { a: founder, b: `${spare}{"server":"z"}\n` }
  t.like(await checkTrace(files, { safetyOnly: true }), { verdict: 'unusable', line: 2 })
})

test('two leaders of one term are found in their own directories, next to an idle one', async (t) => {
  const header = { ...FIVE, initialVoters: FIVE.servers, complete: ['received'] } as const
  const files = {
    'a/t': file(wins('a'), header),
    'b/t': file(wins('b'), header),
    'c/t': file([], header),
  }
  t.regex((await checkTrace(files, { safetyOnly: true })).explanation, /violates ElectionSafety/)
})

/** Returns two directories, each with a file that is named after each server. */
const suiteOf = (textOf: (server: string) => string): Files =>
  Object.fromEntries(
    ['1', '2'].flatMap((run) => ['a', 'b', 'c'].map((id) => [`${run}/${id}`, textOf(id)])),
  )

const MISLEADING: Readonly<Record<string, (server: string) => string>> = {
  'receive nothing': (id) => startingWith(id),
  'precede their sends': (id) => startingWith(id, receiving(id)),
  'are separated by blank lines': (id) => startingWith(id).replaceAll('\n', '\n\n\n'),
  'name the same server as the notes of the other lines': (id) =>
    startingWith(id).replaceAll(
      new RegExp(`"server":(?!"${id}")`, 'g'),
      `"note":{"server":"${id}"},"\\u0073erver":`,
    ),
  'follow a header whose format is not its first field': (id) =>
    startingWith(id).replace('{', '{"implementation":{"name":"x"},'),
  'are the only ones without escapes': (id) =>
    startingWith(id).replaceAll(new RegExp(`"server":(?!"${id}")`, 'g'), '"\\u0073erver":'),
}

for (const [title, textOf] of Object.entries(MISLEADING))
  test(`directories of whole traces are not runs if one server's first lines ${title}`, async (t) => {
    const files = suiteOf(textOf)
    t.deepEqual(await groupings(files), [Object.keys(files), Object.keys(files)])
  })

test('directories of files that receive messages from each other are runs', async (t) => {
  const runs = ['1', '2']
  const files = suiteOf((server) => file([{ server, ...receiving(server) }]))
  t.deepEqual(await groupings(files), [runs, runs])
})

test('a server is not checked alone if its directory has an active and an idle test', async (t) => {
  const header = { complete: ['received'] } as const
  const files = Object.fromEntries(
    ['a', 'b', 'c'].flatMap((server) => [
      [`${server}/active/t`, file([{ server, ...receiving(server) }], header)],
      [`${server}/idle/t`, file([], header)],
    ]),
  )
  t.like(await checkTrace(files, { safetyOnly: true }), { verdict: 'unusable' })
})
