/** Generates test reports in the JUnit XML format, which most CI systems can display. */
import { element, textOf, type Markup } from './Markup.ts'
import type { TraceOutcome } from './TraceOutcome.ts'

/** The element for each verdict. A run without a result never counts as a pass. */
const ELEMENTS = {
  passed: 'system-out',
  failed: 'failure',
  inconclusive: 'error',
  unusable: 'error',
  empty: 'skipped',
}

const testCase = (classname: string, outcome: TraceOutcome): Markup => {
  const { name, verdict, headline, text, seconds } = outcome
  const problem = verdict === 'passed' ? {} : { message: headline, type: verdict }
  const result = element(ELEMENTS[verdict], problem, textOf(text))
  return element('testcase', { classname, name, time: seconds.toFixed(3) }, result)
}

/** Returns a JUnit XML document that contains one test suite, with a test case for each run. */
export const junitOf = (
  suite: string,
  cases: readonly TraceOutcome[],
  classname = 'check',
): string => {
  const count = (name: string) => cases.filter(({ verdict }) => ELEMENTS[verdict] === name).length
  const counts = {
    tests: cases.length,
    failures: count('failure'),
    errors: count('error'),
  }
  const newLine = (indentation: string): Markup => ({ markup: `\n${indentation}` })
  const lines = cases.flatMap((test) => [newLine('    '), testCase(classname, test)])
  // The schema of Jenkins's xUnit plugin allows `skipped` on a suite, but not on the root.
  const attributes = { name: suite, ...counts, skipped: count('skipped') }
  const inner = element('testsuite', attributes, ...lines, newLine('  '))
  const { markup } = element('testsuites', counts, newLine('  '), inner, newLine(''))
  return `<?xml version="1.0" encoding="UTF-8"?>\n${markup}\n`
}
