/** PySyncObj, which needs Python with pip. */
import { ours, type Bug, type LibraryCluster, type Peer, type Reading } from './Peer.ts'
import { commandLine, must, printed, python, recorded } from './tools.ts'

/** Earlier versions are here to show that their known bugs are found. */
const library = { name: 'PySyncObj', version: '0.3.17', language: 'Python', isOrdered: true }

const script = (version: string, name: string) => python('pysyncobj', version, name)

const cluster = async (
  version: string,
  bugs: readonly Bug[],
  flags: readonly string[] = [],
  what = '',
): Promise<LibraryCluster> => {
  const main = await script(version, 'main.py')
  return {
    name: `pysyncobj-${version}${what}`,
    ...(version === library.version && {
      library,
      adapter: commandLine(await script(version, 'adapter.py')),
    }),
    log: printed((seed, steps) =>
      must('env', [...main, '--seed', String(seed), '--steps', String(steps), ...flags]),
    ),
    showsAll: true,
    // It removes what it has acknowledged whenever a request comes again; the rest is checked all the same.
    differs: ['AppendEntries.nextIndex', 'KeepsAcknowledged'],
    bugs,
  }
}

/** Data can be lost by each of those that are new. */
const read = (
  section: Reading['section'],
  code: string,
  report: string,
  ...like: readonly string[]
): Reading => ({ section, code, losesData: true, report: ours(`pysyncobj-${report}`), like })

const issue166 = { what: 'commitIndex goes back (166)', shows: /CommitIndexMonotonic/ }
const issue167 = {
  what: 'nextIndex is not above matchIndex (167)',
  shows: /HandleAppendEntriesResponse.nextIndex/,
}
const issue169 = {
  what: 'an old term is committed (169)',
  shows: /TermAt\(i, N\) = currentTerm\[i\]/,
}

const forgets = {
  what: 'a request removes acknowledged entries',
  shows: /KeepsAcknowledged/,
  read: read('replication', 'syncobj.py:991-1004', 'removed', 'CutsWhatMatches'),
}
const countsOldAnswer = {
  what: 'an answer of an earlier term counts',
  shows: /"field":"matchIndex"/,
  read: read('replication', 'syncobj.py:1070-1082', 'old-answer', 'ResponseOfAnEarlierTermCounts'),
}

/** What comes of `forgets`. */
const sendsAgain = {
  ...forgets,
  what: 'so nextIndex goes back below matchIndex',
  shows: /NextIndexAboveMatchIndex/,
}
const losesCommitted = {
  ...forgets,
  what: 'so a committed entry is lost',
  shows: /LeaderCompleteness/,
}

const commitsUnseen = {
  what: 'a piece of a snapshot commits what was not compared',
  shows: /"differences":\[\{"field":"commitIndex"/,
  read: read('snapshots', 'syncobj.py:1032-1033', 'not-compared', 'ChunkCommits'),
}
const goesBack = {
  what: 'a snapshot takes committed entries back',
  shows: /KeepsAcknowledged/,
  read: read('snapshots', 'syncobj.py:1022-1025', 'taken-back', 'StaleSnapshotInstalled'),
}
const losesLog = {
  what: 'a crash empties the log',
  shows: /"actions":\["Restart"/,
  read: read('crashes', 'journal.py:252-256', 'crash', 'CrashInCompactionLosesTheLog'),
}
const changesAtOnce = {
  what: 'a change of the membership begins before the last one is committed',
  shows: /LatestConfigurationIndex\(i, LastIndex\(i\)\)/,
  read: read('membership', 'syncobj.py:1361-1369', 'changes-at-once', 'ServerRemovedDuringAChange'),
}
const changesAgain = {
  what: 'an earlier change takes effect once more when it is applied',
  shows: /"actions":\["ApplyEntry"/,
  read: read('membership', 'syncobj.py:887-890', 'changes-again', 'ChangeMadeAgainWhenApplied'),
}
const coversTooMuch = {
  what: 'a snapshot brings a change that it does not cover',
  shows: /"HandleAppendEntriesRequest","ApplyEntry"\],"differences":\[\{"field":"configuration"/,
  read: read('snapshots', 'syncobj.py:1469-1470', 'covers-too-much', 'LatestConfigurationCovered'),
}

/** Processes of their own with the recorder, as users have them. */
const processes = async (version: string): Promise<LibraryCluster> => {
  const main = await script(version, 'recorded.py')
  return { name: `pysyncobj-${version}-recorded`, log: recorded((seed) => [...main, String(seed)]) }
}

/** All that is to be sent goes into one message, so that nothing else is removed. */
const IN_ONE = ['--batch', '65536']

export const pysyncobj: Peer = {
  name: 'pysyncobj',
  prepare: async () => [
    await cluster('0.3.11', [
      { ...issue166, seed: 1 },
      { ...issue167, seed: 2 },
      { ...issue169, seed: 3 },
    ]),
    await cluster('0.3.12', [
      { ...forgets, seed: 22 },
      { ...countsOldAnswer, seed: 18 },
    ]),
    await cluster(
      '0.3.17',
      [
        { ...forgets, seed: 230 },
        { ...countsOldAnswer, seed: 380 },
        { ...sendsAgain, seed: 271 },
        { ...losesCommitted, seed: 186 },
      ],
      // With less in a message, more is cut off by the next one.
      ['--batch', '60', '--restarts'],
    ),
    await cluster(
      '0.3.17',
      [
        { ...commitsUnseen, seed: 23 },
        { ...goesBack, seed: 7 },
        { ...losesLog, seed: 41 },
        { ...countsOldAnswer, seed: 380 },
      ],
      ['--snapshots', '--files', '--restarts', '--transfers', ...IN_ONE],
      '-snapshots',
    ),
    await cluster(
      '0.3.17',
      [
        { ...changesAtOnce, seed: 49 },
        { ...changesAgain, seed: 2 },
        { ...coversTooMuch, seed: 42 },
        { ...commitsUnseen, seed: 26 },
        { ...goesBack, seed: 53 },
        { ...countsOldAnswer, seed: 66 },
      ],
      ['--changes', '--servers', '5', '--snapshots', ...IN_ONE],
      '-changes',
    ),
    await processes('0.3.17'),
  ],
}
