/** Runs `check` on recorded traces. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Verdict } from '../../../src/check/Verdict.ts'
import type { SafetyResult } from '../../../src/safety/SafetyResult.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { runJson } from './Tools.ts'

interface Location {
  /** Defaults to the file of the run. */
  readonly file?: string
  readonly line: number
}

/** The parts of the output of `check --json` that the library tests read. */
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

/** Returns the lines of the file in which the named failure first shows, through the failing line. */
export const linesThrough = (output: CheckFailures, failure: string): readonly TraceLine[] => {
  const deviation = output.deviations.find(({ name }) => name === failure)
  const violation = output.violations.find(({ rule }) => rule === failure)
  const locations = deviation === undefined ? (violation?.witness ?? []) : [deviation.first]
  const file = locations.at(-1)?.file
  return readFileSync(file ?? output.file, 'utf8')
    .split('\n')
    .slice(1, Math.max(...locations.filter((it) => it.file === file).map(({ line }) => line)))
    .map((text) => JSON.parse(text) as TraceLine)
}
