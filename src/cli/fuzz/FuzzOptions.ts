/** The options of `fuzz`, and the harness and the settings that follow from them. */
import { createSpecCache } from '../../check/RaftModel.ts'
import { raftSpecification } from '../../check/raftSpecification.ts'
import type { Harness } from '../../fuzz/AdapterRun.ts'
import { type FuzzPhase, type FuzzSettings, PHASES } from '../../fuzz/Campaign.ts'
import {
  type AdapterClient,
  type AdapterTimeouts,
  createClient,
  type ProcessClient,
} from '../../fuzz/Client.ts'
import { withClocks } from '../../fuzz/clocks/ClockClient.ts'
import { gallery } from '../../fuzz/gallery/Gallery.ts'
import type { FuzzStage } from '../../fuzz/Stages.ts'
import { MAX_LINE_LENGTH } from '../../trace/Read.ts'
import type { ReportOptions } from '../check/CheckReports.ts'
import type { Io } from '../io/Io.ts'
import type { CommonOptions } from '../Subcommand.ts'
import { replacingProcesses } from './lab/replacingProcesses.ts'

export interface FuzzOptions extends CommonOptions, ReportOptions, AdapterTimeouts {
  /** With `lab`, this is empty until the adapter has been built. */
  readonly adapter: string
  readonly lab?: string
  readonly stage?: FuzzStage
  readonly seconds: number
  readonly runs?: number
  readonly seed: number
  readonly only?: readonly FuzzPhase[]
  readonly accept: readonly string[]
  readonly waive: readonly string[]
  readonly require: readonly string[]
  readonly strict?: true
  readonly save: string
  readonly failFast?: true
  readonly jobs: number
  /** True if this process is one of the jobs of another. */
  readonly job?: true
}

export const isGalleryTest = (name: string): boolean => gallery.some((bug) => bug.name === name)

/**
 * Returns a client whose requests never resolve after `close`. Otherwise, a job that is abandoned in the
 * middle of a run would start the adapter again, or report its end as a crash.
 */
const closingForGood = (client: ProcessClient): ProcessClient => {
  let isClosed = false
  const whileOpen = <A>(request: () => Promise<A>): Promise<A> =>
    new Promise((resolve, reject) => {
      if (!isClosed) request().then((response) => isClosed || resolve(response), reject)
    })
  return {
    start: client.start,
    begin: (cluster) => whileOpen(() => client.begin(cluster)),
    send: (input) => whileOpen(() => client.send(input)),
    close: () => {
      isClosed = true
      return client.close()
    },
  }
}

export const clientOf = (options: FuzzOptions, spawn: Io['spawnAdapter']): ProcessClient => {
  const client = createClient(() => spawn(options.adapter, MAX_LINE_LENGTH), options)
  return closingForGood(withClocks(options.lab === undefined ? client : replacingProcesses(client)))
}

export const harnessOf = async (
  { accept, waive, strict }: FuzzOptions,
  client: AdapterClient,
): Promise<Harness> => ({
  client,
  specFor: createSpecCache(await raftSpecification()),
  policy: { accept: accept.filter((name) => !isGalleryTest(name)), waive, strict: strict === true },
})

export const settingsOf = (
  { seed, seconds, runs, only = PHASES, stage, failFast, accept }: FuzzOptions,
  callbacks: Pick<FuzzSettings, 'now' | 'onProgress' | 'onFinding'>,
): FuzzSettings => ({
  seed,
  phases: only,
  stage,
  continues: (done, ms) => (runs === undefined ? ms < 1000 * seconds : done < runs),
  failFast: failFast === true,
  acceptedBugs: accept.filter(isGalleryTest),
  ...callbacks,
})

/** Returns settings whose search starts no further run once `isStopped` returns true. */
export const stoppable = (settings: FuzzSettings, isStopped: () => boolean): FuzzSettings => ({
  ...settings,
  continues: (runs, searchedMs) => !isStopped() && settings.continues(runs, searchedMs),
})
