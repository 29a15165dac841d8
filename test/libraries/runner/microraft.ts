/** MicroRaft, which needs Java and Maven. */
import { delimiter, join } from 'node:path'
import { mavenJar } from '../../../scripts/running/Maven.ts'
import { ours, type Bug, type LibraryCluster, type Peer } from './Peer.ts'
import { BUILT, SOURCES, must, recorded, withTrace } from './tools.ts'

const DRIVER = join(SOURCES, 'microraft')
const FOLDER = join(BUILT, 'microraft')

/** The library needs no more than SLF4J to run; its POM names plugins of its build, too. */
const JARS = {
  'io.microraft:microraft:0.7': '6c534d642f3add1eb5d6044d492d5698944e0c57c4f982641ce6c0573520779d',
  'io.microraft:microraft:0.9': '71ab96db6fd34a07c20c6a73ac9458150751631d391116864b9e9430a888bec2',
  'org.slf4j:slf4j-api:1.7.36': 'd3ef575e3e4979678dc01bf1dcce51021493b4d11fb7f1be8ad982877c16a1c0',
  'com.google.code.gson:gson:2.11.0':
    '57928d6e5a6edeb2abd3770a8f95ba44dce45f3b23b7a9dc2b309c581552a78b',
}

/** A run is over before Java's second compiler pays. */
const SHORT_LIVED = '-XX:TieredStopAtLevel=1'

/** How many servers a run has, and what it uses of what the library offers; each seed has the next. */
const RUNS = [
  ['3', ''],
  ['5', 'Compaction,LeadershipTransfer'],
  ['5', 'SingleServerChanges,Compaction'],
] as const

/** Compiles a class of the driver. Gives the command that runs a class. */
const java = async (
  main: string,
  ...artifacts: readonly (keyof typeof JARS)[]
): Promise<readonly string[]> => {
  const classes = join(FOLDER, main)
  const jars: string[] = []
  for (const artifact of [...artifacts, 'org.slf4j:slf4j-api:1.7.36'] as const)
    jars.push(await mavenJar(artifact, JARS[artifact], FOLDER))
  await must('javac', [
    ...[`-J${SHORT_LIVED}`, '-d', classes, '-cp', jars.join(delimiter)],
    ...['-sourcepath', [DRIVER, join('integrations', 'recorders', 'java')].join(delimiter)],
    join(DRIVER, `${main}.java`),
  ])
  return ['java', SHORT_LIVED, '-cp', [classes, ...jars].join(delimiter)]
}

const excused = {
  AnswerFromBeforeTheRemovalCounts:
    'the answer is still true, unless a removed server comes back empty under its old id, and the library asks for unique ids',
}

const cluster = (
  version: string,
  command: readonly string[],
  bugs: readonly Bug[],
): LibraryCluster => ({
  name: `microraft-${version}`,
  library: { name: 'MicroRaft', version, language: 'Java', excused },
  log: recorded((seed, steps) => [
    ...[...command, 'Cluster', String(seed), String(steps)],
    ...(RUNS[seed % RUNS.length] ?? []),
  ]),
  bugs,
})

const ownVote = (line: number): Bug => ({
  what: 'a removed server counts its own vote',
  shows: /"action":"BecomeLeader\(/,
  read: {
    section: 'membership',
    code: `RaftState.java:${line}`,
    losesData: true,
    report: ours('microraft-own-vote'),
    like: ['RemovedServerCountsItsOwnVote'],
  },
})

const mended = { section: 'replication', report: 'mended in 0.9' } as const

/** The version that the recorder was written for. */
export const microRaft: Peer = {
  name: 'microraft',
  prepare: async () => [
    cluster('0.7', await java('Cluster', 'io.microraft:microraft:0.7'), [
      {
        what: 'commitIndex goes back',
        shows: /CommitIndexMonotonic/,
        seed: 5,
        read: { ...mended, code: 'AppendEntriesRequestHandler.java:125', losesData: false },
      },
      {
        what: 'an answer of an earlier term counts',
        shows: /HandleAppendEntriesResponse.matchIndex/,
        seed: 22,
        read: { ...mended, code: 'AppendEntriesSuccessResponseHandler.java:64', losesData: true },
      },
      { ...ownVote(508), seed: 35 },
    ]),
  ],
}

export const laterMicroRaft: Peer = {
  name: 'microraft-0.9',
  prepare: async () => {
    const command = await java(
      'Adapter',
      'io.microraft:microraft:0.9',
      'com.google.code.gson:gson:2.11.0',
    )
    return [
      {
        ...cluster('0.9', command, [{ ...ownVote(522), schedule: 'microraft/own-vote' }]),
        differs: ['AppendEntriesResponse.matchIndex'],
        adapter: withTrace('microraft', [...command, 'Adapter']),
      },
    ]
  },
}
