import { readFileSync } from 'node:fs'
import type { ExecutionContext } from 'ava'
import { checkTrace } from '../../src/report/checkTrace.ts'

const MAX_LINES = 24

/** Asserts that the default report of a run fits on one screen and uses the current verdicts. */
export const assertOneScreen = async (
  t: ExecutionContext,
  files: readonly string[],
): Promise<void> => {
  const { verdict, explanation } = await checkTrace(
    Object.fromEntries(files.map((path, k) => [`file${k}`, readFileSync(path, 'utf8')])),
  )
  const context = `${files.join(' ')}\n${explanation}`
  t.not(verdict, 'unusable', context)
  t.true(explanation.trimEnd().split('\n').length <= MAX_LINES, context)
  t.notRegex(explanation, /\b(diverges|undecided|breaks|differs|promise|undefined)\b/, context)
}
