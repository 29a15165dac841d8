/** Runs `check` on recorded traces. */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Verdict } from '../../../../src/check/Verdict.ts'
import type { SafetyResult } from '../../../../src/safety/SafetyResult.ts'
import { runJson } from './Tools.ts'

interface Location {
  /** Defaults to the file of the run. */
  readonly file?: string
  readonly line: number
}

/** The parts of the output of `check --json` that the tests read. */
export interface CheckOutput {
  readonly file: string
  readonly verdict: Verdict
  readonly events: number
  readonly violations: readonly {
    readonly rule: string
    readonly waived: boolean
    readonly witness: readonly Location[]
  }[]
  /** The deviations, in the order of their first lines. */
  readonly deviations: readonly {
    readonly name: string
    readonly kind: string
    readonly accepted: boolean
    readonly first: Location
  }[]
  /** Set if the search ended without a verdict. */
  readonly stop?: { readonly reason: string }
  readonly rules: SafetyResult['rules']
  readonly coverage: { readonly actions: Readonly<Record<string, number>> }
}

/** The part of an output that locates its failures. */
export type CheckFailures = Pick<CheckOutput, 'file' | 'violations' | 'deviations'>

/** Returns the trace files in a directory and its subdirectories. */
export const tracesIn = (directory: string): readonly string[] =>
  readdirSync(directory, { encoding: 'utf8', recursive: true })
    .filter((file) => file.endsWith('.ndjson'))
    .map((file) => join(directory, file))

/** Returns one output for each run in the files. Throws if a file is invalid. */
export const checkFiles = async (
  files: readonly string[],
  accept: readonly string[] = [],
): Promise<readonly CheckOutput[]> => {
  const flags = accept.length === 0 ? [] : ['--accept', accept.join()]
  return [await runJson(['check', ...flags, ...files])].flat() as readonly CheckOutput[]
}

/** Returns the names of the deviations that fail a run, and then those of the violated safety rules. */
export const failuresOf = ({ deviations, violations }: CheckFailures): readonly string[] => [
  ...deviations.flatMap(({ name, kind, accepted }) => (kind === 'benign' || accepted ? [] : name)),
  ...violations.flatMap(({ rule, waived }) => (waived ? [] : rule)),
]
