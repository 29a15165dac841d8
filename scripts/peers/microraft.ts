/** MicroRaft, which needs Java and Maven. */
import { delimiter, join, resolve } from 'node:path'
import { mavenJar } from '../running/Maven.ts'
import { run } from '../running/Process.ts'
import type { Bug, Peer } from './Peer.ts'

const DRIVER = join('test', 'peers', 'microraft')
const FOLDER = resolve('build', 'peers', 'microraft')

/** All that it needs to run; its POM names plugins of its build, too. */
const JARS = {
  'io.microraft:microraft:0.7': '6c534d642f3add1eb5d6044d492d5698944e0c57c4f982641ce6c0573520779d',
  'org.slf4j:slf4j-api:1.7.36': 'd3ef575e3e4979678dc01bf1dcce51021493b4d11fb7f1be8ad982877c16a1c0',
}

/** How many servers a run has, and what it uses of what the library offers; each seed has the next. */
const RUNS = [
  ['3', ''],
  ['5', 'Compaction,LeadershipTransfer'],
  ['5', 'SingleServerChanges,Compaction'],
] as const

const bugs: readonly Bug[] = [
  { what: 'commitIndex goes back', shows: 'CommitIndexMonotonic', seed: 5 },
  { what: 'an old answer counts', shows: 'HandleAppendEntriesResponse.matchIndex', seed: 22 },
  { what: 'a removed server counts its own vote', shows: '"action":"BecomeLeader(', seed: 35 },
]

export const microRaft: Peer = {
  name: 'microraft',
  prepare: async () => {
    const jars: string[] = []
    for (const [artifact, sha256] of Object.entries(JARS))
      jars.push(await mavenJar(artifact, sha256, FOLDER))
    const { status, output } = await run('javac', [
      ...['-d', FOLDER, '-cp', jars.join(delimiter)],
      ...['-sourcepath', [DRIVER, join('recorders', 'java')].join(delimiter)],
      join(DRIVER, 'Cluster.java'),
    ])
    if (status !== 0) throw new Error(`javac could not build ${DRIVER}:\n${output}`)
    const logs = (seed: number): string => resolve('build', 'peers', 'microraft-0.7', String(seed))
    const args = (seed: number, steps: number): readonly string[] => [
      ...[`RAFT_TRACE=${logs(seed)}`, 'java', '-cp', [FOLDER, ...jars].join(delimiter), 'Cluster'],
      ...[String(seed), String(steps), ...(RUNS[seed % RUNS.length] ?? [])],
    ]
    return [{ name: 'microraft-0.7', command: 'env', args, logs, differs: [], bugs }]
  },
}
