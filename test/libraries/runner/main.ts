/**
 * Implements `npm run verify -- libraries`, which runs clusters of released Raft libraries with
 * random schedules and faults, and checks their traces. It can also update the table in
 * `docs/results/implementations.md`.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import type { GalleryFinding } from '../../../src/adapter/gallery/GalleryBug.ts'
import { printLine, reportError, parseIntegerOption } from '../../../scripts/running/CommandLine.ts'
import { adapted } from './adapterOnly.ts'
import { etcd } from './etcd.ts'
import { etcdTraceLog } from './etcdTraceLog.ts'
import { hashicorp, hashicorpFaults } from './hashicorp.ts'
import { lab } from './lab.ts'
import { microRaft09, microRaft } from './microraft.ts'
import type { LibraryCluster, Library, LibrarySuite } from './LibrarySuite.ts'
import { pysyncobj } from './pysyncobj.ts'
import { raftRs } from './raft-rs.ts'
import { AFFECTED, rowOf, unsupportedClaims, type Row, type ClusterResult } from './Row.ts'
import { MEASURED, PAGE, measured, titleOf, withTable } from './tables.ts'
import { fuzzArguments, runJson } from './tools.ts'
import { report, testCluster, runGoTest, testWalks } from './testCluster.ts'

const RECORDED = [etcd, pysyncobj, raftRs, microRaft]
const IN_CI = [...RECORDED, etcdTraceLog, hashicorp, lab]
const IN_TABLE = [...RECORDED, hashicorpFaults, microRaft09, ...adapted]
const SUITES = [...IN_TABLE, etcdTraceLog, hashicorp, lab]

const namesOf = (suites: readonly LibrarySuite[]): string =>
  suites.map(({ name }) => name).join(', ')

const USAGE = `npm run verify -- libraries [NAME...] [--seeds N] [--steps N] [--table]

Run clusters of Raft libraries and check their traces, which are saved in build/libraries/traces.
With NAME or --table, also run the bug gallery against each library that has an adapter.

  NAME        one of: ${namesOf(SUITES)}
              default: ${namesOf(IN_CI)}
  --seeds N   number of runs per cluster (default: 50)
  --steps N   number of steps per run (default: 2000)
  --table     write passing results to ${PAGE}; without NAME, measure every library

Exit code: 0 if all results are as expected, 1 if any is not, 2 if a library could not be run.
`

interface RunOptions {
  readonly seeds: number
  readonly steps: number
  readonly gallery: boolean
  readonly table: boolean
}

type Trial = ClusterResult & { readonly cluster: LibraryCluster }

/** Saves a library's table row and regenerates the table. */
const publish = (row: Row): void => {
  const sortKey = (one: Row): string => `${one.language} ${titleOf(one)}`
  const rows = [...measured().filter((one) => titleOf(one) !== titleOf(row)), row].toSorted(
    (a, b) => sortKey(a).localeCompare(sortKey(b), 'en'),
  )
  writeFileSync(MEASURED, `${JSON.stringify(rows, undefined, 1)}\n`)
  writeFileSync(PAGE, withTable(readFileSync(PAGE, 'utf8'), rows))
}

const measure = async (
  library: Library,
  command: string,
  trials: readonly Trial[],
): Promise<Row> => {
  const { adapter, name = '' } = trials[0]?.cluster ?? {}
  if (adapter === undefined) return rowOf(library, command, trials)
  printLine(`  raft-conformance fuzz --adapter "${adapter}" --only gallery`)
  const output = await runJson([...fuzzArguments(adapter, name), '--only', 'gallery'])
  const { gallery } = output as { readonly gallery: readonly GalleryFinding[] }
  return rowOf(library, command, trials, gallery)
}

const testSuite = async (
  suite: LibrarySuite,
  { seeds, steps, gallery, table }: RunOptions,
): Promise<readonly boolean[]> => {
  const outcomes: boolean[] = []
  const libraries = new Map<Library, readonly Trial[]>()
  for (const cluster of await suite.prepare()) {
    const { goTest, walks = false, library } = cluster
    const { passed, verdicts } = await testCluster(cluster, seeds, steps)
    outcomes.push(passed)
    if (goTest !== undefined) outcomes.push(await runGoTest(cluster, goTest, steps))
    if (walks) outcomes.push(await testWalks(cluster))
    if (library && gallery)
      libraries.set(library, [...(libraries.get(library) ?? []), { cluster, verdicts }])
  }
  for (const [library, trials] of libraries) {
    const row = await measure(library, `${suite.name} --seeds ${seeds} --steps ${steps}`, trials)
    if (row.gallery !== undefined) {
      const shown = Object.entries(row.gallery).flatMap(([name, it]) =>
        it === AFFECTED ? name : [],
      )
      outcomes.push(
        report(
          `${titleOf(row)}: the gallery reproduces ${shown.join(', ') || 'no bugs'}`,
          unsupportedClaims(row),
        ),
      )
    }
    if (table && outcomes.every(Boolean)) publish(row)
  }
  return outcomes
}

const suiteNamed = (name: string): LibrarySuite => {
  const suite = SUITES.find((one) => one.name === name)
  if (suite === undefined)
    throw new Error(`unknown library "${name}"; expected one of: ${namesOf(SUITES)}`)
  return suite
}

/** Runs the command and returns its exit code, as described in `USAGE`. */
export const main = async (args: readonly string[]): Promise<number> => {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        help: { type: 'boolean', short: 'h' },
        seeds: { type: 'string', default: '50' },
        steps: { type: 'string', default: '2000' },
        table: { type: 'boolean', default: false },
      },
    })
    if (values.help === true) {
      printLine(USAGE)
      return 0
    }
    const { table } = values
    const seeds = parseIntegerOption('seeds', values.seeds, 1)
    const steps = parseIntegerOption('steps', values.steps, 1)
    const all = table ? IN_TABLE : IN_CI
    const suites = positionals.length === 0 ? all : positionals.map(suiteNamed)
    const passed: boolean[] = []
    for (const suite of suites)
      passed.push(...(await testSuite(suite, { seeds, steps, table, gallery: suites !== IN_CI })))
    const failed = passed.filter((ok) => !ok).length
    printLine(`${String(passed.length - failed)} passed, ${String(failed)} failed`)
    return failed === 0 ? 0 : 1
  } catch (error) {
    return reportError(error)
  }
}
