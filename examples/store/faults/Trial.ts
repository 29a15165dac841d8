/** One run of five servers with clients and faults, before three judges. */
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { count as figure } from '../../../src/report/Figures.ts'
import { diceOf } from '../../../src/sim/Dice.ts'
import { type Operation, operationText } from '../../../src/sim/History.ts'
import { until } from '../cluster/Client.ts'
import { clusterOf, FIVE, freePorts, placesOf } from '../cluster/Cluster.ts'
import { followTraces, type Judgement } from '../cluster/Follower.ts'
import type { Verdict } from '../../../test/oracles/Porcupine.ts'
import { openLinks, seenBy } from './Links.ts'
import { type Nemesis, powerCut, ROUNDS, roundsOf } from './Nemesis.ts'
import { audit, readAll, runClients, type Workload } from './Workload.ts'

export interface Trial {
  /** Emptied first; it keeps the journals, the traces and the history. */
  readonly folder: string
  readonly seed: number
  /** It lasts at least until each kind of fault has had its turn. */
  readonly seconds: number
  /** Requests a second, at most. */
  readonly rate: number
  readonly bug?: string
  readonly porcupine: (history: readonly Operation[]) => Promise<Verdict>
}

export const JUDGES = ['acknowledged writes', 'Porcupine', 'check --follow'] as const
type Judge = (typeof JUDGES)[number]

export interface Findings {
  readonly counts: Map<string, number>
  /** The last word of each judge, and after how many seconds it first found something wrong. */
  readonly verdicts: Map<Judge, Judgement & { readonly foundAfter: number | undefined }>
  /** A server that ended for a reason of its own, a cluster that did not recover. */
  readonly troubles: string[]
}

const ELECTION_TIMEOUT_MS = 500
/** So many requests are answered between two rounds of faults, however slow the machine is. */
const BETWEEN_ROUNDS = 60

const nemesisOf = async (
  { folder, seed, bug }: Trial,
  { counts, troubles }: Findings,
): Promise<Nemesis> => {
  const count = (what: string, more = 1): void =>
    void counts.set(what, (counts.get(what) ?? 0) + more)
  const servers = placesOf(FIVE, await freePorts())
  const links = await openLinks(servers)
  const timeout = ELECTION_TIMEOUT_MS
  const cluster = clusterOf({
    ...{ folder, servers, isRecorded: true },
    config: (id) => ({
      servers: seenBy(id, servers, links),
      electionTimeout: timeout,
      snapshotEvery: 50,
    }),
    program: ['build/examples/store/faults/victim.js', ...(bug === undefined ? [] : [bug])],
    hear: (id, line) => {
      if (line.includes('a torn record')) count('torn tails cut off')
      else if (line.startsWith('ENOSPC')) count('full disks')
      else if (line !== `${id} is up`) troubles.push(`${id}: ${line}`)
    },
  })
  return { cluster, folder, links, dice: diceOf(seed), timeout, count }
}

const answeredIn = ({ history }: Workload): number =>
  history.filter((one) => one.return !== null).length

const recovery = (work: Workload): Promise<unknown> => {
  const wanted = answeredIn(work) + BETWEEN_ROUNDS
  // A fault of the disk strikes at the next write, which may come only now.
  return until('the cluster to recover', () =>
    work.cluster.start().then(() => answeredIn(work) >= wanted),
  )
}

/** @returns how to hear the judges; one that has given up has found nothing */
const court = ({ porcupine }: Trial, work: Workload, { verdicts }: Findings) => {
  const began = performance.now()
  const note = (judge: Judge, holds: boolean, finds: boolean, says: string): void => {
    const now = finds ? Math.round((performance.now() - began) / 1000) : undefined
    verdicts.set(judge, { holds, says, foundAfter: verdicts.get(judge)?.foundAfter ?? now })
  }
  return async ({ holds, says }: Judgement): Promise<void> => {
    note('check --follow', holds, /^.*: (breaks|differs|diverges)\b/.test(says), says)
    const { acknowledged, checked, lost } = audit(work.history)
    const told = `${figure(lost.length)} lost; ${figure(checked)} of ${figure(acknowledged)} checked`
    note(
      'acknowledged writes',
      lost.length === 0 && checked > 0 && checked === acknowledged,
      lost.length > 0,
      told,
    )
    const verdict = await porcupine(work.history)
    const judged = `${verdict}, ${figure(work.history.length)} operations, ${figure(work.inDoubt)} of them in doubt`
    note('Porcupine', verdict === 'linearizable', verdict === 'not linearizable', judged)
  }
}

/** A forgotten vote shows only where its server dies before it writes anything else, which takes luck. */
const SECONDS_FOR_A_BUG = 900

const secondsOf = ({ bug, seconds }: Trial, { verdicts }: Findings): number =>
  bug !== undefined && [...verdicts.values()].every(({ foundAfter }) => foundAfter === undefined)
    ? Math.max(seconds, SECONDS_FOR_A_BUG)
    : seconds

/** It ends with a power cut of all servers, after which every key is read. */
export const runTrial = async (trial: Trial): Promise<Findings> => {
  const findings: Findings = { counts: new Map(), verdicts: new Map(), troubles: [] }
  rmSync(trial.folder, { recursive: true, force: true })
  const nemesis = await nemesisOf(trial, findings)
  const { cluster, links, count } = nemesis
  await cluster.start()
  const follower = await followTraces(cluster.traces)
  const work: Workload = { cluster, history: [], inDoubt: 0, isOver: false }
  const judge = court(trial, work, findings)
  const began = performance.now()
  const clients = runClients(work, trial.seed, trial.rate)
  const round = roundsOf(nemesis)
  try {
    for (let n = 0; ; n++) {
      await recovery(work)
      if (trial.bug !== undefined) await judge(follower.now())
      if (n >= ROUNDS && performance.now() - began >= 1000 * secondsOf(trial, findings)) break
      await round()
    }
    await powerCut(nemesis, cluster.ids)
    work.isOver = true
    await Promise.all([clients, cluster.start()])
    await readAll(work)
  } catch (error) {
    findings.troubles.push((error as Error).message)
  }
  work.isOver = true
  await Promise.all([clients, cluster.kill()])
  for (const { relay } of links) relay.close()
  count('seconds', Math.round((performance.now() - began) / 1000))
  writeFileSync(
    join(trial.folder, 'history.ndjson'),
    work.history.map((one) => `${operationText(one)}\n`).join(''),
  )
  await judge(await follower.finish())
  return findings
}
