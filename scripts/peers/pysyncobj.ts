/** PySyncObj, which needs Python with pip. */
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { run } from '../running/Process.ts'
import type { Bug, Cluster, Peer } from './Peer.ts'

const FOLDER = join('test', 'peers', 'pysyncobj')
const RECORDER = join('recorders', 'python')

/** The folder of a released version, which is installed there if it is not yet. */
const installed = async (version: string): Promise<string> => {
  const folder = resolve('build', 'peers', `pysyncobj-${version}`)
  if (existsSync(join(folder, 'pysyncobj'))) return folder
  const requirement = ['--require-hashes', '-r', join(FOLDER, `${version}.txt`)]
  const ended = await run('python3', ['-m', 'pip', 'install', '--target', folder, ...requirement])
  if (ended.status !== 0) throw new Error(`pip could not install it:\n${ended.output}`)
  return folder
}

const cluster = async (
  version: string,
  bugs: readonly Bug[],
  flags: readonly string[] = [],
  what = '',
): Promise<Cluster> => {
  const folder = await installed(version)
  return {
    name: `pysyncobj-${version}${what}`,
    command: 'env',
    args: (seed, steps) => [
      ...[`PYTHONPATH=${folder}:${RECORDER}`, 'python3', '-B', join(FOLDER, 'main.py')],
      ...['--seed', String(seed), '--steps', String(steps), ...flags],
    ],
    // It removes what it has acknowledged whenever a request comes again; the rest is checked all the same.
    differs: ['AppendEntries.nextIndex', 'KeepsAcknowledged'],
    bugs,
  }
}

const issue166 = { what: 'commitIndex goes back (166)', shows: 'CommitIndexMonotonic' }
const issue167 = {
  what: 'nextIndex is not above matchIndex (167)',
  shows: 'HandleAppendEntriesResponse.nextIndex',
}
const issue169 = { what: 'an old term is committed (169)', shows: 'TermAt(i, N) = currentTerm[i]' }
const forgets = { what: 'acknowledged entries are removed', shows: 'KeepsAcknowledged' }
const countsOldAnswer = { what: 'an old answer counts', shows: '"field":"matchIndex"' }
const losesCommitted = { what: 'a committed entry is lost', shows: 'LeaderCompleteness' }

const commitsUnseen = {
  what: 'a follower commits what it has not compared',
  shows: '"differences":[{"field":"commitIndex"',
}
const goesBack = { what: 'a snapshot takes committed entries back', shows: 'KeepsAcknowledged' }
const losesLog = { what: 'a crash empties the log', shows: '"actions":["Restart"' }
const changesAtOnce = {
  what: 'a change of the membership begins before the last one is committed',
  shows: 'LatestConfigurationIndex(i, LastIndex(i))',
}
const changesAgain = {
  what: 'an earlier change takes effect once more when it is applied',
  shows: '"actions":["ApplyEntry"',
}
const coversTooMuch = {
  what: 'a snapshot brings a change that it does not cover',
  shows: '"HandleAppendEntriesRequest","ApplyEntry"],"differences":[{"field":"configuration"',
}

/** Processes of their own with the recorder, as users have them. */
const recorded = async (version: string): Promise<Cluster> => {
  const folder = await installed(version)
  const logs = (seed: number): string =>
    resolve('build', 'peers', `pysyncobj-${version}-recorded`, String(seed))
  return {
    name: `pysyncobj-${version}-recorded`,
    command: 'env',
    args: (seed) => [
      ...[`RAFT_TRACE=${logs(seed)}`, `PYTHONPATH=${folder}:${RECORDER}`, 'python3', '-B'],
      ...[join(FOLDER, 'recorded.py'), String(seed)],
    ],
    logs,
    differs: [],
  }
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
        { ...issue167, shows: 'NextIndexAboveMatchIndex', seed: 271 },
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
    await recorded('0.3.17'),
  ],
}
