/** Checks `step`, the codecs and the storage in the states along the published test vectors. */
import type { CoreFault } from '../../src/conform/Fault.ts'
import { type CodecChecks, makeCodecChecks } from '../../src/conform/reducer/CodecChecks.ts'
import { makeLiveServers } from '../../src/conform/reducer/LiveServers.ts'
import type { Label } from '../../src/raft/Actions.ts'
import type { SourcedMismatch } from '../../src/report/Counterexamples.ts'
import { plural } from '../../src/report/Format.ts'
import { settingOfVector, type Vector } from '../vectors/Published.ts'
import { labelOf } from '../vectors/Serialize.ts'
import { type ActionExecutor, core, stateAfter } from '../vectors/Step.ts'
import type { CoreCheck } from './Checks.ts'
import type { SummaryLine } from './Summary.ts'

interface FollowedVector {
  /** The actions that the live server took without a fault. */
  readonly steps: readonly Label[]
  /** The number of steps that no earlier vector has covered. */
  readonly newSteps: number
  readonly fault: (CoreFault & { readonly action?: Label }) | undefined
}

/** Returns a function that tells whether a key is new, and then remembers it. */
const makeIsNew = (): ((key: string) => boolean) => {
  const seen = new Set<string>()
  return (key) => seen.size < seen.add(key).size
}

/** Returns the same key for vectors that end in similar states. */
const endingOf = ({ options, servers, expect: { after } }: Vector): string => {
  const hasUnappliedEntries = after['lastApplied'] !== after['commitIndex']
  return JSON.stringify([options, servers.length, after['role'], hasUnappliedEntries])
}

/**
 * Follows a vector with a live server, and probes the server in its last state. To save time, it skips
 * the checks while an earlier vector has begun in the same way, and the probes if one has ended in the same way.
 */
const follow = (
  vector: Vector,
  codecs: CodecChecks,
  isNew: (key: string) => boolean,
): FollowedVector => {
  const setting = settingOfVector(vector)
  const live = makeLiveServers(setting.constants, codecs)
  const steps: Label[] = []
  let beginning = JSON.stringify([setting.options, vector.servers, vector.initialVoters])
  let newSteps = 0
  let fault: FollowedVector['fault']
  const executor: ActionExecutor = (_setting, from, label) => {
    const result = fault === undefined ? core(setting, from, label) : undefined
    if (result === undefined) return undefined
    beginning += JSON.stringify(label)
    const isChecked = !isNew(beginning)
    if (!isChecked) newSteps += 1
    const found = live.follow({ label, before: from.server, isChecked })
    if (found === undefined) steps.push(label)
    else fault = { ...found, action: label }
    return result
  }
  const inputs = [...vector.run, vector.input].map((input) => labelOf(vector.server, input))
  stateAfter(executor, setting, vector.server, inputs)
  return {
    steps,
    newSteps,
    fault: fault ?? (isNew(endingOf(vector)) ? live.probe(vector.server) : undefined),
  }
}

/**
 * Follows the vectors with live servers, and stops after `maxMismatches` have failed. The rules must
 * already match the specification along the vectors.
 */
export const checkReducer = (vectors: readonly Vector[], maxMismatches = Infinity): CoreCheck => {
  const codecs = makeCodecChecks()
  const isNew = makeIsNew()
  const mismatches: SourcedMismatch[] = []
  let total = 0
  for (const vector of vectors) {
    const { steps, newSteps, fault } = follow(vector, codecs, isNew)
    total += newSteps
    if (fault !== undefined)
      mismatches.push({ source: `vector ${vector.id}`, mismatch: { ...fault, steps } })
    if (mismatches.length >= maxMismatches) break
  }
  const summary: SummaryLine =
    mismatches.length === 0
      ? {
          status: 'ok',
          evidence: `step(), the codecs and recovery pass along ${plural(total, 'action')} of the test vectors`,
        }
      : { status: 'FAILED', evidence: `mismatch in ${plural(mismatches.length, 'test vector')}` }
  return { ...summary, details: [], mismatches }
}
