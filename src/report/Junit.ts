/** Generates test reports in the JUnit XML format, which most CI systems can display. */
import { element, textOf, type Markup } from './Markup.ts'

export interface JunitCase {
  readonly className: string
  readonly name: string
  readonly seconds?: number
  /**
   * A `failure` means that the test found a defect. An `error` means that it reached no verdict.
   */
  readonly problem?: {
    readonly kind: 'failure' | 'error'
    readonly type?: string
    readonly message: string
    readonly text: readonly string[]
  }
  /** The lines to record as the test case's standard output. */
  readonly output?: readonly string[]
}

const testCase = ({ className, name, seconds, ...rest }: JunitCase): Markup => {
  const { problem, output } = rest
  const attributes = { classname: className, name, time: seconds?.toFixed(3) }
  return element(
    'testcase',
    attributes,
    ...(problem === undefined
      ? []
      : [
          element(
            problem.kind,
            { message: problem.message, type: problem.type },
            textOf(problem.text),
          ),
        ]),
    ...(output === undefined ? [] : [element('system-out', {}, textOf(output))]),
  )
}

/** Returns a JUnit XML document that contains one test suite with the given cases. */
export const junitOf = (suite: string, cases: readonly JunitCase[]): string => {
  const count = (predicate: (test: JunitCase) => boolean): number => cases.filter(predicate).length
  const counts = {
    tests: cases.length,
    failures: count(({ problem }) => problem?.kind === 'failure'),
    errors: count(({ problem }) => problem?.kind === 'error'),
    skipped: 0,
  }
  const newLine = (indentation: string): Markup => ({ markup: `\n${indentation}` })
  const lines = cases.flatMap((test) => [newLine('    '), testCase(test)])
  const inner = element('testsuite', { name: suite, ...counts }, ...lines, newLine('  '))
  const { markup } = element('testsuites', counts, newLine('  '), inner, newLine(''))
  return `<?xml version="1.0" encoding="UTF-8"?>\n${markup}\n`
}
