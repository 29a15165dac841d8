/** Test reports in the XML of JUnit, which every CI system reads. */
import { element, textOf, type Markup } from './Markup.ts'

export interface JunitCase {
  readonly className: string
  readonly name: string
  readonly seconds?: number
  /** `failure`: what was tested is wrong; `error`: it could not be tested. */
  readonly problem?: {
    readonly kind: 'failure' | 'error'
    readonly type?: string
    readonly message: string
    readonly text: readonly string[]
  }
  /** What a case says that has no problem. */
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

/** A report of one suite. */
export const junitOf = (suite: string, cases: readonly JunitCase[]): string => {
  const count = (holds: (one: JunitCase) => boolean): number => cases.filter(holds).length
  const counts = {
    tests: cases.length,
    failures: count(({ problem }) => problem?.kind === 'failure'),
    errors: count(({ problem }) => problem?.kind === 'error'),
    skipped: 0,
  }
  const newLine = (indentation: string): Markup => ({ markup: `\n${indentation}` })
  const lines = cases.flatMap((one) => [newLine('    '), testCase(one)])
  const inner = element('testsuite', { name: suite, ...counts }, ...lines, newLine('  '))
  const { markup } = element('testsuites', counts, newLine('  '), inner, newLine(''))
  return `<?xml version="1.0" encoding="UTF-8"?>\n${markup}\n`
}
