/** Compares the trace checker page with the command line and the HTML report, on every bundled trace. */
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import * as fc from 'fast-check'
import { withButtons } from '../../../docs/site/dropATrace/Advice.ts'
import { openedAction } from '../../../docs/site/dropATrace/StepCaption.ts'
import { explainAction } from '../../../docs/site/worker/ActionExplanation.ts'
import type { DisplayedRun } from '../../../docs/site/worker/check.ts'
import { element } from '../../../src/report/Markup.ts'
import { showVerdictLine } from '../../../src/report/Summary.ts'
import { checkFiles } from '../../cli/check/RunCheck.ts'
import { sweep } from '../../Sweep.ts'
import { checkOnSite } from './checkOnSite.ts'

const FILES = readdirSync('traces', { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.ndjson'))
  .map((file) => `traces/${file}`)
  .toSorted()

/** The directories below `traces/monitor/safe` and `unsafe` hold one file per server. */
const runOf = (file: string): string => (/safe\/.*\//.test(file) ? dirname(file) : file)

const SHORT_RUNS = FILES.filter((file) => runOf(file) === file && statSync(file).size < 20_000)
const SETS = await fc.sample(fc.shuffledSubarray(SHORT_RUNS, { minLength: 2, maxLength: 5 }), {
  seed: 1,
  numRuns: 24,
})

const assertStepsExplainVerdict = (t: ExecutionContext, run: DisplayedRun): void => {
  const { severity, sections, marks, failing, recent, conditions } = run
  const isRed = marks.flat().some((mark) => mark.severity === 'failed')
  t.is(isRed, severity === 'failed')
  if (!isRed) return
  const [step, here = []] = [recent?.steps[failing ?? -1], marks[failing ?? -1]]
  t.is(here[0]?.headline, sections[0]?.headline)
  if (recent === undefined || step === undefined || failing === undefined) return
  const stated = /^A condition of (\w+)/.exec(conditions[0]?.place ?? '')?.[1]
  const named = stated ?? here.find(({ action }) => action !== undefined)?.action
  if (named !== undefined) t.is(openedAction(step, here), named)
  // An action is shown in red only if it has the false condition that the verdict states.
  for (const [k, { action }] of step.tried.entries())
    if (here.some(({ cause }) => cause === action)) {
      const explanation = JSON.stringify(explainAction(recent.attempt(failing, k)))
      t.true(explanation.includes('"holds":false') && conditions.length > 0, action)
    }
}

for (const name of sweep(new Set(FILES.map(runOf)), 6))
  test(`the page and the HTML report start as the command line does for ${name}`, async (t) => {
    const files = Object.fromEntries(
      FILES.filter((file) => runOf(file) === name).map((file) => [
        basename(file),
        readFileSync(file, 'utf8'),
      ]),
    )
    const { stdout, stderr, files: written } = await checkFiles(files, '--html', 'run.html')
    const { summary, runs } = await checkOnSite(files)
    const printed = (stdout || stderr).split('\n')
    const headline = summary.first ? showVerdictLine(summary.first) : summary.counts
    t.is(headline, printed[0])
    if (summary.severity === 'passed') t.true(stdout.trimEnd().split('\n').length <= 10, stdout)
    t.deepEqual(
      [summary.first ?? [], summary.notices]
        .flat()
        .map(showVerdictLine)
        .filter((line) => /^\S+: warning: /.test(line)),
      printed.filter((line) => /^\S+: warning: /.test(line)),
    )
    if (stdout !== '')
      t.is(
        written.get('run.html')?.replace(/.*<h1[^>]*>(.*)<\/h1>.*/s, '<h1>$1</h1>'),
        element('h1', {}, printed[0] ?? '').markup,
      )
    for (const run of runs) {
      const lines = [...run.sections.flatMap(({ body }) => body), ...run.notes]
      const texts = lines.flatMap(withButtons).filter((part) => typeof part === 'string')
      t.notRegex(texts.join('\n'), /--\w/, 'the page has no command line')
      assertStepsExplainVerdict(t, run)
    }
  })

/** Ranks a run by its JSON, without the code that orders the reports. A lower rank is more serious. */
const rankOfJson = (run: RunJson): number => {
  const { verdict, violations = [], deviations = [], warnings = [] } = run
  const failing = deviations.find(({ kind, accepted }) => kind !== 'benign' && !accepted)
  const unwaived = violations.filter(({ waived }) => !waived)
  return [
    unwaived.some(({ kind }) => kind === 'property'),
    unwaived.length > 0,
    failing?.kind === 'unexplained',
    verdict === 'failed',
    verdict === 'inconclusive',
    violations.length > 0,
    warnings.length > 0,
    true,
  ].indexOf(true)
}

interface RunJson {
  readonly file: string
  readonly verdict: string
  readonly violations?: readonly { readonly kind: string; readonly waived: boolean }[]
  readonly deviations?: readonly { readonly kind: string; readonly accepted: boolean }[]
  readonly warnings?: readonly unknown[]
}

for (const [k, names] of sweep([...SETS.entries()], 2))
  test(`all reports of random set ${k} lead with its most serious finding`, async (t) => {
    const files = Object.fromEntries(
      names.map((name, n) => [`${n}.ndjson`, readFileSync(name, 'utf8')]),
    )
    const json = await checkFiles(files, '--separate-runs', '--json')
    const runs = JSON.parse(json.stdout) as readonly RunJson[]
    const [worst] = runs.toSorted((a, b) => rankOfJson(a) - rankOfJson(b))
    const cli = await checkFiles(files, '--separate-runs', '--html', 'run.html')
    const { summary } = await checkOnSite(files, [{ option: 'separateRuns' }])
    const [printed = ''] = (cli.stderr + cli.stdout).split('\n')
    t.is(summary.first ? showVerdictLine(summary.first) : summary.counts, printed)
    t.is(
      cli.files.get('run.html')?.replace(/.*<h1[^>]*>(.*)<\/h1>.*/s, '<h1>$1</h1>'),
      element('h1', {}, printed).markup,
    )
    if (summary.severity === 'passed') t.true(runs.every((run) => rankOfJson(run) === 7))
    else t.true(printed.startsWith(`${worst?.file}:`), `${printed} in ${names.join(' ')}`)
  })
