/** Tests MicroRaft. Requires Java and Maven. */
import { delimiter, join } from 'node:path'
import { mavenJar } from '../../../scripts/running/Maven.ts'
import {
  reportLink,
  savedTracePath,
  type LibraryBug,
  type LibraryCluster,
  type LibrarySuite,
} from './LibrarySuite.ts'
import { BUILD_ROOT, SOURCES, runOrThrow, recorded, withTrace } from './tools.ts'

const DRIVER = join(SOURCES, 'microraft')
const BUILD_DIRECTORY = join(BUILD_ROOT, 'microraft')

/**
 * The SHA-256 checksum of each jar. The jars are fetched individually because MicroRaft needs only
 * SLF4J at run time, but its POM also lists build plugins as dependencies.
 */
const JARS = {
  'io.microraft:microraft:0.7': '6c534d642f3add1eb5d6044d492d5698944e0c57c4f982641ce6c0573520779d',
  'io.microraft:microraft:0.9': '71ab96db6fd34a07c20c6a73ac9458150751631d391116864b9e9430a888bec2',
  'org.slf4j:slf4j-api:1.7.36': 'd3ef575e3e4979678dc01bf1dcce51021493b4d11fb7f1be8ad982877c16a1c0',
  'com.google.code.gson:gson:2.11.0':
    '57928d6e5a6edeb2abd3770a8f95ba44dce45f3b23b7a9dc2b309c581552a78b',
}

/** Disables the optimizing JIT compiler, because the runs are too short to benefit from it. */
const QUICK_JIT_FLAG = '-XX:TieredStopAtLevel=1'

/** The cluster size and options of each run. Successive seeds cycle through this list. */
const RUNS = [
  ['3', ''],
  ['5', 'Compaction,LeadershipTransfer'],
  ['5', 'SingleServerChanges,Compaction'],
] as const

/** Compiles a driver class. Returns a `java` command, to which the caller appends a class name. */
const java = async (
  main: string,
  ...artifacts: readonly (keyof typeof JARS)[]
): Promise<readonly string[]> => {
  const classes = join(BUILD_DIRECTORY, main)
  const jars: string[] = []
  for (const artifact of [...artifacts, 'org.slf4j:slf4j-api:1.7.36'] as const)
    jars.push(await mavenJar(artifact, JARS[artifact], BUILD_DIRECTORY))
  await runOrThrow('javac', [
    ...[`-J${QUICK_JIT_FLAG}`, '-d', classes, '-cp', jars.join(delimiter)],
    ...['-sourcepath', [DRIVER, join('integrations', 'recorders', 'java')].join(delimiter)],
    join(DRIVER, `${main}.java`),
  ])
  return ['java', QUICK_JIT_FLAG, '-cp', [classes, ...jars].join(delimiter)]
}

const excused = {
  AnswerFromBeforeTheRemovalCounts:
    'the response is still accurate unless a removed server rejoins with an empty log and its old ID, and the library requires unique IDs',
}

const cluster = (
  version: string,
  command: readonly string[],
  bugs: readonly LibraryBug[],
): LibraryCluster => ({
  name: `microraft-${version}`,
  library: { name: 'MicroRaft', version, language: 'Java', excused },
  log: recorded((seed, steps) => [
    ...[...command, 'Cluster', String(seed), String(steps)],
    ...(RUNS[seed % RUNS.length] ?? []),
  ]),
  bugs,
})

const ownVote = (line: number): LibraryBug => ({
  what: 'a removed server counts its own vote',
  pattern:
    /ElectionQuorum|ElectionSafety|role-Leader|RequestVoteResponse.*log-longer|AppendEntriesRequest.sent-unexpectedly/,
  analysis: {
    section: 'membership',
    code: `RaftState.java:${line}`,
    losesData: true,
    report: reportLink('microraft-own-vote'),
    like: ['RemovedServerCountsItsOwnVote'],
  },
})

/** Tests MicroRaft 0.7, the version that the recorder targets. */
export const microRaft: LibrarySuite = {
  name: 'microraft',
  prepare: async () => [
    cluster('0.7', await java('Cluster', 'io.microraft:microraft:0.7'), [
      {
        what: 'commitIndex decreases',
        pattern: /HandleAppendEntriesRequest.commitIndex-lower/,
        seed: 5,
        analysis: {
          section: 'replication',
          code: 'AppendEntriesRequestHandler.java:125',
          losesData: false,
        },
      },
      {
        what: 'a leader counts a response from an earlier term',
        pattern: /HandleAppendEntriesResponse.*matchIndex-higher/,
        seed: 22,
        analysis: {
          section: 'replication',
          code: 'AppendEntriesSuccessResponseHandler.java:64',
          losesData: true,
        },
      },
      { ...ownVote(508), seed: 35 },
    ]),
  ],
}

export const microRaft09: LibrarySuite = {
  name: 'microraft-0.9',
  prepare: async () => {
    const command = await java(
      'Adapter',
      'io.microraft:microraft:0.9',
      'com.google.code.gson:gson:2.11.0',
    )
    return [
      {
        ...cluster('0.9', command, [
          { ...ownVote(522), savedTrace: savedTracePath('microraft-0.9-own-vote') },
        ]),
        adapter: withTrace('microraft', [...command, 'Adapter']),
      },
    ]
  },
}
