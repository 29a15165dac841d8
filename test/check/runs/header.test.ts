/** Checks that correct runs pass with no more than their header, and that their faulty variants fail. */
import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { specIo } from '../../cli/specIo.ts'

const CASES = 'test/check/runs/cases'

type Files = Readonly<Record<string, string>>
type Edit = (text: string) => string

const read = (name: string): string => readFileSync(`${CASES}/${name}.ndjson`, 'utf8')

const trace = (name: string, ...edits: readonly Edit[]): Files => ({
  run: edits.reduce((text, edit) => edit(text), read(name)),
})

const replacing =
  (from: string | RegExp, to: string): Edit =>
  (text) => {
    const edited = text.replace(from, to)
    if (edited === text) throw new Error(`the trace does not contain ${String(from)}`)
    return edited
  }

const declaring = (fields: string): Edit => replacing('"version":1', `"version":1,${fields}`)

const appending =
  (...lines: readonly object[]): Edit =>
  (text) =>
    text + lines.map((line) => `${JSON.stringify(line)}\n`).join('')

const endingEarly = (edit: Edit = (text) => text): Files => ({
  a: edit(read('file-ends-early/a')),
  b: edit(read('file-ends-early/b')),
})

const inOneFile = (edit: Edit): Files => ({
  run: edit(read('file-ends-early/a')) + read('file-ends-early/b').replace(/.*\n/, ''),
})

const linesOf = (server: string, text: string): string =>
  text.replaceAll(new RegExp(`^\\{"server":"(?!${server}").*\n`, 'gm'), '')

const perServerOf = (text: string, servers = ['s1', 's2', 's3']): Files =>
  Object.fromEntries(servers.map((server) => [server, linesOf(server, text)]))

const perServer = (name: string, edit: Edit = (text) => text): Files =>
  perServerOf(edit(read(name)), ['a', 'b', 'c'])

const lapse = { server: 's1', action: 'LeaseLapsed' }
const leaseRead = { server: 's1', action: 'ServeLeaseRead' }
const acknowledgment = {
  server: 's1',
  message: { type: 'AppendEntriesResponse', source: 's2', term: 1, success: true, matchIndex: 1 },
}

/** A title, the files of a run, the exit code, and a pattern that the report must or must not match. */
type Case = readonly [title: string, files: Files, code: number, has?: RegExp, lacks?: RegExp]

const REJOIN = readFileSync('test/progress/rejoin-fixed.ndjson', 'utf8')
const VOTER_WIPED = REJOIN.replace('"s3","action":"Restart"', '"s2","action":"Restart"')

const cases: readonly Case[] = [
  ['lines may be lost', trace('may-lose-lines'), 3, /lines may be missing/],
  ['no lines may be lost', trace('may-lose-lines', replacing(',"mayLoseLines":true', '')), 1],
  ['a file may end early', endingEarly(), 3, /^a:5: conformance: inconclusive/],
  ['no file may end early', endingEarly(declaring('"complete":["steps"]')), 1],
  [
    'a file ends in a later term than the missing message',
    {
      ...endingEarly(),
      b: appending({ server: 'b', action: 'Timeout' })(read('file-ends-early/b')),
    },
    1,
    /AppendEntriesResponse/,
  ],
  [
    'a file ends before a response that an earlier one resembles',
    perServer('async-file-ends-early'),
    3,
  ],
  [
    'a leader without logged state may have received a missing response',
    perServer('response-without-match-index', replacing(/,"state":\{.*?\}/g, '')),
    3,
  ],
  [
    'concatenated files end before a response that an earlier one resembles',
    trace('response-without-match-index', declaring('"order":"per-server"')),
    3,
  ],
  [
    'a missing response cannot explain a wrong prevLogTerm',
    perServer('response-without-match-index', replacing('"prevLogTerm":1', '"prevLogTerm":0')),
    1,
    /prevLogTerm-lower/,
  ],
  [
    'a missing response cannot explain a leaderCommit above the commit index',
    perServer('response-without-match-index', replacing('"leaderCommit":1', '"leaderCommit":2')),
    1,
    /leaderCommit-higher/,
  ],
  [
    'a missing request cannot explain the loss of an entry of the current term',
    perServer('response-without-match-index', (text) =>
      appending({ server: 'b', state: { currentTerm: 1, lastLogIndex: 0 } })(
        declaring('"options":[]')(text),
      ),
    ),
    1,
    /^b:4: conformance: deviates/m,
  ],
  ['a follower may have received missing entries', perServer('request-without-entries'), 3],
  [
    'missing entries cannot explain a commit index above leaderCommit',
    perServer(
      'request-without-entries',
      replacing(
        '"leaderCommit":1},"state":{',
        '"leaderCommit":1},"state":{"commitIndex":2,"lastLogIndex":2,',
      ),
    ),
    1,
    /commitIndex-higher/,
  ],
  ['concatenated files may end early', inOneFile(declaring('"order":"per-server"')), 3],
  ['files that are concatenated without a declaration may end early', inOneFile((text) => text), 3],

  ['on-apply membership', trace('on-apply'), 0],
  [
    'on-apply membership with a list of options',
    trace('on-apply', declaring('"options":["SingleServerChanges"]')),
    0,
  ],
  [
    'on-append membership that is applied late',
    trace('on-apply', replacing('on-apply', 'on-append')),
    1,
  ],
  [
    'on-apply membership with asynchronous storage',
    trace('on-apply', declaring('"options":["SingleServerChanges","AsynchronousStorage"]')),
    3,
    /does not describe "on-apply"/,
  ],
  ['a learner without a list of options', trace('learner'), 0],
  ['a step-down without stickiness', trace('step-down'), 0],

  ['asynchronous storage without matchIndex', trace('async-without-match-index'), 0],
  [
    'asynchronous storage without matchIndex and with lost lines',
    trace(
      'async-without-match-index',
      declaring('"logMayLoseTail":true'),
      appending({
        server: 'a',
        action: 'Restart',
        state: { currentTerm: 1, votedFor: 'a', lastLogIndex: 2, lastLogTerm: 1 },
      }),
    ),
    0,
  ],
  [
    'a response without matchIndex before the write',
    trace(
      'async-without-match-index',
      replacing(/("role":"Follower","commitIndex":0,"lastLogIndex":1)/, '$1,"durableIndex":0'),
    ),
    1,
  ],

  ['a lease from heartbeats', trace('lease-from-heartbeats'), 0],
  [
    'a renewed lease',
    trace('lease-from-heartbeats', appending(lapse, acknowledgment, leaseRead)),
    0,
  ],
  ['a read after the lease lapsed', trace('lease-from-heartbeats', appending(lapse, leaseRead)), 1],
  [
    'a lease read without a round, by a leader that logs its rounds',
    trace('lease-from-heartbeats', appending({ server: 's1', state: { readRound: 0 } }, leaseRead)),
    1,
    /ServeLeaseRead.disabled/,
  ],
  [
    'a lease read on a follower',
    trace('lease-from-heartbeats', appending({ ...leaseRead, server: 's2' })),
    1,
  ],
  [
    'a lease read before the first commit',
    trace(
      'lease-from-heartbeats',
      replacing(/\{"server":"s1","action":"AppendEntries".*/s, ''),
      appending(leaseRead),
    ),
    1,
  ],

  ['a streamed snapshot without offsets', trace('streamed-snapshot'), 0],
  [
    'a snapshot that is installed before its last chunk',
    trace('streamed-snapshot', replacing(/"done":true/g, '"done":false')),
    1,
  ],

  ['a long list of actions', trace('wide-actions-list'), 0],
  [
    'a long list of actions without sends',
    trace('wide-actions-list', replacing(/"sent":.*\],"actions"/, '"actions"')),
    0,
  ],
  [
    'a long list of actions with too few sends',
    trace('wide-actions-list', replacing('"actions":[', '"actions":["InstallSnapshot",')),
    1,
  ],
  [
    'followers that fetch',
    trace('fetch'),
    3,
    /fetch entries\.\n[^]*Next: pass --safety-only/,
    /deviates|--accept/,
  ],

  [
    'a step-down that clears the vote',
    trace('step-down-clears-vote'),
    1,
    /VoteRetention/,
    /Restart|persists/,
  ],
  ['an ignored response', trace('ignored-response'), 1, /matchIndex/, /known bug|lowers|maximum/],
  [
    'responses that carry the last position',
    trace('response-with-last-position', replacing(/,"success":\w+,"matchIndex":\d/g, '')),
    0,
  ],

  [
    'an entry whose term changes in transit',
    trace(
      'learner',
      replacing('"entries":[{"term":1,"value":"x=1"}]},', '"entries":[{"term":2,"value":"x=1"}]},'),
    ),
    1,
    /entries/,
    /witness/,
  ],

  [
    'a removed server that rejoins with an empty disk',
    { 'run.ndjson': REJOIN },
    0,
    /1 step with a crash or a lost disk/,
  ],
  ['a removed server that rejoins, with one file per server', perServerOf(REJOIN), 0],
  ['a voter that loses its disk, with one file per server', perServerOf(VOTER_WIPED), 1],
  [
    'a wipe after a rejoin and a vote, with one file per server',
    perServerOf(read('rejoined-voter-votes'), ['a', 'b', 'c', 'd']),
    1,
    /unexplained: Restart/,
  ],
  ['a wipe after a rejoin, with one file per server', perServer('rejoined-voter-wiped'), 1],
  ['a voter that loses its disk', { 'run.ndjson': VOTER_WIPED }, 1, /unexplained: Restart/],

  [
    'a server that loses its disk after it has rejoined',
    trace('rejoined-voter-wiped'),
    1,
    /unexplained: Restart/,
  ],
  [
    'a crash that loses an entry after the leader has counted it',
    trace('async-acknowledged-entry-lost'),
    1,
    /Restart.log-shorter/,
  ],
  [
    'a follower that has not written an entry that the leader has counted',
    trace(
      'async-acknowledged-entry-lost',
      replacing(/"Restart".*/, '"Timeout","state":{"lastLogIndex":1,"durableIndex":0}}'),
    ),
    1,
    /durableIndex-lower/,
  ],
  [
    'a leader that counts an entry after a crash has lost it',
    trace('async-acknowledged-entry-lost', replacing(/(.*\n)(.*\n)$/, '$2$1')),
    1,
    /commitIndex-higher/,
  ],
  ['a line that lists ClientRequest twice', trace('two-requests'), 0],
  [
    'a lapsed lease and a response from an earlier term',
    trace('stale-response-renews-lease'),
    1,
    /ServeLeaseRead.disabled/,
  ],

  // Each of these runs has the schedule of a public bug, and the behavior of its fix.
  ...readdirSync(CASES)
    .filter((file) => file.startsWith('fixed-'))
    .map((file): Case => [file, trace(file.replace('.ndjson', '')), 0]),
]

for (const [title, files, code, has = /safety/, lacks] of cases)
  test(`${title}: exit code ${code}`, async (t) => {
    const { io, stdout, stderr } = specIo(files)
    t.is(await main(['check', ...Object.keys(files)], io), code, stdout() + stderr())
    t.regex(stdout(), has)
    if (lacks !== undefined) t.notRegex(stdout(), lacks)
  })
