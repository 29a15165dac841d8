/**
 * One fault injection run: five servers, a client workload, and a nemesis. Three oracles check the
 * run: a search for lost writes, the Porcupine linearizability checker, and `check --follow`.
 */
import { rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import { run } from '../../../scripts/running/Process.ts'
import { count as figure } from '../../../src/report/Format.ts'
import { SAFETY_RULE_NAMES } from '../../../src/safety/Rules.ts'
import { newRng } from '../../../src/sim/Rng.ts'
import { type ClientOperation, formatOperation } from '../../../src/sim/History.ts'
import { waitFor } from '../cluster/Client.ts'
import { createStoreCluster, FIVE_SERVERS, reservePorts } from '../cluster/Cluster.ts'
import { type LiveChecker, startLiveChecker, type LiveCheckStatus } from '../cluster/LiveChecker.ts'
import type { LinearizabilityVerdict } from '../../../scripts/running/Porcupine.ts'
import { TORN_WRITE } from './Disk.ts'
import { fill, verifyFiller } from './Filler.ts'
import { createNetwork } from './Links.ts'
import { type Nemesis, injectPowerFailure, ROUNDS, createRoundRunner } from './Nemesis.ts'
import { auditWrites, createWorkload, readAllKeys, runClients, type Workload } from './Workload.ts'

export interface Trial {
  /** The directory for the journals, traces, and client history. It is emptied before the run. */
  readonly directory: string
  readonly seed: number
  /** The minimum duration. A run also continues until every kind of fault has been injected. */
  readonly seconds: number
  /** The maximum number of client requests per second. */
  readonly rate: number
  /** The number of clients with a session. */
  readonly clients: number
  /** The amount of data that is written before the first fault, and read back after the last. */
  readonly megabytes: number
  readonly electionTimeoutMs: number
  readonly snapshotEvery: number
  /** If true, the traces must have no deviation, and every safety rule must be fully checked. */
  readonly strict: boolean
  readonly bug?: string
  readonly porcupine: (history: readonly ClientOperation[]) => Promise<LinearizabilityVerdict>
}

export const ORACLES = ['acknowledged writes', 'Porcupine', 'check --follow'] as const
type Oracle = (typeof ORACLES)[number] | 'check --require'

export interface TrialResult {
  readonly counts: Map<string, number>
  /** Each oracle's latest result, and the time at which it first found a violation, if it did. */
  readonly verdicts: Map<
    Oracle,
    Omit<LiveCheckStatus, 'failed'> & { readonly foundAfterSeconds: number | undefined }
  >
  /** Other failures, such as an unexpected server crash or a cluster that did not recover. */
  readonly errors: string[]
}

/** The number of requests that must complete between rounds of faults, even on a slow machine. */
const REQUESTS_BETWEEN_ROUNDS = 60

/** The limit keeps `check` fast, because its state includes every server that ever ran. */
const MAX_NEWCOMERS = 7

/** Decides when new servers join. */
interface JoinSchedule {
  readonly nextNewcomer: Nemesis['nextNewcomer']
  readonly isComplete: () => boolean
}

/**
 * Spreads the joins over the first quarter of the run, with the first one due at once. The checker
 * starts after the last join, because each join would make it start over. No server joins in a run
 * with a bug, which needs the checker from the start.
 */
const scheduleJoins = ({ seconds, bug }: Trial): JoinSchedule => {
  const [startMs, intervalMs] = [performance.now(), (1000 * seconds) / 4 / MAX_NEWCOMERS]
  let joined = 0
  // Slow rounds delay the joins, but the checker needs time to catch up before the run ends.
  const endMs = seconds === 0 ? Infinity : startMs + (1000 * seconds) / 3
  const isComplete = (): boolean =>
    bug !== undefined || joined === MAX_NEWCOMERS || (joined > 0 && performance.now() > endMs)
  return {
    isComplete,
    nextNewcomer: () =>
      isComplete() || performance.now() < startMs + joined * intervalMs
        ? undefined
        : `s${FIVE_SERVERS.length + ++joined}`,
  }
}

const createNemesis = async (
  { directory, seed, bug, electionTimeoutMs, snapshotEvery }: Trial,
  { nextNewcomer }: JoinSchedule,
  { counts, errors }: TrialResult,
): Promise<Nemesis> => {
  const count = (label: string, amount = 1): void =>
    void counts.set(label, (counts.get(label) ?? 0) + amount)
  const firstPort = await reservePorts()
  const network = createNetwork(firstPort)
  await Promise.all(FIVE_SERVERS.map(network.add))
  const cluster = createStoreCluster({
    directory,
    names: FIVE_SERVERS,
    firstPort,
    recordTraces: true,
    config: () => ({ electionTimeoutMs, snapshotEvery }),
    program: ['build/examples/store/faults/victim.js', ...(bug === undefined ? [] : [bug])],
    onOutput: (name, line) => {
      if (line === TORN_WRITE) count('torn writes')
      else if (line.includes('ENOSPC')) count('disk-full errors')
      // A reconnection can reorder responses. If entries were really lost, the trace shows it.
      else if (line.includes('but its log now ends')) count('warnings about a short log')
      else if (!/^\S+ is up$/.test(line)) errors.push(`${name}: ${line}`)
    },
  })
  return { cluster, directory, network, nextNewcomer, rng: newRng(seed), electionTimeoutMs, count }
}

const completedCount = ({ history }: Workload): number =>
  history.filter((operation) => operation.return !== null).length

const waitForRecovery = (workload: Workload): Promise<unknown> => {
  const target = completedCount(workload) + REQUESTS_BETWEEN_ROUNDS
  // Keep restarting servers, because a pending disk fault kills a server at its next write.
  return waitFor('the cluster to recover', () =>
    workload.cluster.start().then(() => completedCount(workload) >= target),
  )
}

/**
 * Returns a function that runs the three oracles and records their results in `verdicts`. An
 * inconclusive result neither passes nor counts as a violation.
 */
const createOracles = ({ porcupine }: Trial, workload: Workload, { verdicts }: TrialResult) => {
  const startMs = performance.now()
  const record = (
    oracle: Oracle,
    passed: boolean,
    foundViolation: boolean,
    summary: string,
  ): void => {
    const now = foundViolation ? Math.round((performance.now() - startMs) / 1000) : undefined
    verdicts.set(oracle, {
      passed,
      summary,
      foundAfterSeconds: verdicts.get(oracle)?.foundAfterSeconds ?? now,
    })
  }
  return async ({ passed, failed, summary }: LiveCheckStatus): Promise<void> => {
    record('check --follow', passed, failed, summary)
    const { acknowledged, checked, lost } = auditWrites(workload.history)
    const auditSummary = `${figure(lost.length)} lost; ${figure(checked)} of ${figure(acknowledged)} checked`
    record(
      'acknowledged writes',
      lost.length === 0 && checked > 0 && checked === acknowledged,
      lost.length > 0,
      auditSummary,
    )
    const verdict = await porcupine(workload.history)
    const historySummary = `${verdict}, ${figure(workload.history.length)} operations, ${figure(workload.inDoubt)} with an unknown outcome`
    record('Porcupine', verdict === 'linearizable', verdict === 'not linearizable', historySummary)
  }
}

/** Returns true if the report of `check --json` has exactly one run, which passed. */
const hasOnePassedRun = (json: string): boolean => {
  const results = JSON.parse(json) as readonly { file: string; verdict: string }[]
  const [only, another] = results.filter(({ file }) => file !== '--require')
  return only?.verdict === 'passed' && another === undefined
}

/** Requires every safety rule to be fully checked, which is possible only once the traces have ended. */
const requireAllRules = async (traces: readonly string[]) => {
  const args = ['check', '--safety-only', '--require', SAFETY_RULE_NAMES.join()]
  const check = (format: string) =>
    run(process.execPath, ['build/src/cli/bin.js', ...args, format, ...traces])
  const { status, output } = await check('--verbose')
  const summary = output.replaceAll(`${dirname(traces[0] ?? '')}: `, '').trimEnd()
  // Exit code 3 can also mean that the random faults missed a situation, which is not the store's fault.
  const passed = status === 0 || (status === 3 && hasOnePassedRun((await check('--json')).stdout))
  return { passed, summary, foundAfterSeconds: undefined }
}

/**
 * How long to wait for an oracle to detect an injected bug. This limit is high because an
 * unpersisted vote is visible only if the server crashes before its next write.
 */
const BUG_TIME_LIMIT_SECONDS = 900

const durationSeconds = ({ bug, seconds }: Trial, { verdicts }: TrialResult): number =>
  bug !== undefined &&
  [...verdicts.values()].every(({ foundAfterSeconds }) => foundAfterSeconds === undefined)
    ? Math.max(seconds, BUG_TIME_LIMIT_SECONDS)
    : seconds

/**
 * Runs a trial and returns its results. The trial ends with a power failure on all servers,
 * followed by a read of every key.
 */
export const runTrial = async (trial: Trial): Promise<TrialResult> => {
  const result: TrialResult = { counts: new Map(), verdicts: new Map(), errors: [] }
  rmSync(trial.directory, { recursive: true, force: true })
  const joins = scheduleJoins(trial)
  const nemesis = await createNemesis(trial, joins, result)
  const { cluster, count } = nemesis
  await cluster.start()
  let checker: LiveChecker | undefined
  const startChecker = () => startLiveChecker(cluster.traces(), trial.strict ? ['--strict'] : [])
  const recordError = (error: unknown): void => void result.errors.push(E.toError(error).message)
  const workload = await createWorkload(cluster, trial.clients, 6 * trial.electionTimeoutMs)
  await fill(cluster, trial.megabytes)
  const runOracles = createOracles(trial, workload, result)
  const startMs = performance.now()
  const clients = runClients(workload, trial.seed, trial.rate).catch(recordError)
  const round = createRoundRunner(nemesis)
  try {
    for (let n = 0; ; n++) {
      await waitForRecovery(workload)
      if (joins.isComplete()) checker ??= await startChecker()
      if (checker !== undefined && trial.bug !== undefined) await runOracles(checker.status())
      if (n >= ROUNDS && performance.now() - startMs >= 1000 * durationSeconds(trial, result)) break
      await round()
    }
    await injectPowerFailure(nemesis, cluster.names())
    workload.stop.abort()
    await cluster.start()
    // Porcupine would have to try every order of the writes that are left unfinished.
    await waitFor('the clients to finish', () =>
      Promise.race([clients.then(() => true), setTimeout(100, false)]),
    )
    await readAllKeys(workload)
    await verifyFiller(cluster, trial.megabytes)
  } catch (error) {
    recordError(error)
  }
  workload.stop.abort()
  workload.isAbandoned = true
  await Promise.all([clients, cluster.kill()])
  count('seconds', Math.round((performance.now() - startMs) / 1000))
  writeFileSync(
    join(trial.directory, 'history.ndjson'),
    workload.history.map((operation) => `${formatOperation(operation)}\n`).join(''),
  )
  checker ??= await startChecker()
  await runOracles(await checker.finish())
  if (trial.strict) result.verdicts.set('check --require', await requireAllRules(cluster.traces()))
  return result
}
