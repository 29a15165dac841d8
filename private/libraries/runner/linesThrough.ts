import { readFileSync } from 'node:fs'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import type { CheckFailures } from '../../../test/integrations/recorders/suites/CheckOutput.ts'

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
