/** Formats the results of the safety monitor. */
import type { TraceLocation } from '../safety/Findings.ts'
import type { MonitoredRun } from '../safety/monitorRun.ts'
import { SAFETY_RULE_NAMES, SAFETY_RULES, type SafetyRule } from '../safety/Rules.ts'
import type { SafetyResult, SafetyViolation, TraceAssumption } from '../safety/SafetyResult.ts'
import { plural } from './Format.ts'

const ASSUMPTIONS: Readonly<Record<TraceAssumption, string>> = {
  'no-lost-lines': 'no lines are missing (see "mayLoseLines")',
  changes: 'every change of a logged variable is logged (see "complete")',
  steps: 'every server is logged to the end of the run (see "complete")',
  received: 'every received response is logged (see "complete")',
  causal: 'a message is logged as sent before it is logged as received (see "order")',
  'real-time': 'the lines are in real-time order (see "order")',
  fixed: 'the voters do not change until a line shows it (see "membership")',
  'on-append': 'a configuration takes effect when it is appended (see "membership")',
}

const MEANINGS: Readonly<Record<SafetyViolation['kind'], string>> = {
  property: 'This violates a safety property of Raft.',
  precaution:
    'This violates a rule that protects committed data, even if none was lost in this run.',
}

const showLocation = ({ file, line }: TraceLocation): string => `${file}:${line}`

const headline = (name: string, { rule, witness }: SafetyViolation): string => {
  const at = witness.at(-1)
  return `${at === undefined ? name : showLocation(at)}: violates ${rule}`
}

/** Shows the most serious violation in full, and each other violated rule on one line. */
const showViolations = (
  name: string,
  inGroup: string,
  first: SafetyViolation,
  others: readonly SafetyViolation[],
): readonly string[] => [
  headline(name, first) + inGroup,
  `  ${first.message}`,
  `  ${MEANINGS[first.kind]}`,
  `  Evidence: ${first.witness.map(showLocation).join(', ')}`,
  ...(first.assumptions.length === 0
    ? []
    : [
        '  The evidence may rely on these assumptions. If one is false, correct the header:',
        ...first.assumptions.map((assumption) => `    ${ASSUMPTIONS[assumption]}`),
      ]),
  ...others.map((other) => `${headline(name, other)}${inGroup}: ${other.message}`),
]

const showNeeds = (rule: SafetyRule): string => `${rule}: log ${SAFETY_RULES[rule].needs}`

/** Lists every rule that was not fully checked, with the fields to log where they are missing. */
const showCoverage = ({ rules }: SafetyResult): readonly string[] => {
  const unchecked = SAFETY_RULE_NAMES.filter((rule) => rules[rule].status !== 'checked')
  const unsettled = unchecked.filter((rule) => rules[rule].unknown > 0)
  const unseen = unchecked.filter((rule) => rules[rule].unknown === 0)
  return [
    `  Checked ${SAFETY_RULE_NAMES.length - unchecked.length} of ${SAFETY_RULE_NAMES.length} rules.`,
    ...(unsettled.length > 0 ? ['  The trace shows too little to check these rules fully:'] : []),
    ...unsettled.map((rule) => `    ${showNeeds(rule)}`),
    ...(unseen.length > 0
      ? [`  Not checked, because no logged step exercises them: ${unseen.join(', ')}`]
      : []),
  ]
}

const showResult = (name: string, result: MonitoredRun['results'][number]): readonly string[] => {
  const { safety, events, group, outOfOrderAt } = result
  const inGroup = group === undefined ? '' : ` in group ${group}`
  const [first, ...others] = result.violations
  return [
    ...(first === undefined
      ? [`${name}: ${safety}${inGroup} (${plural(events, 'event')})`, ...showCoverage(result)]
      : showViolations(name, inGroup, first, others)),
    ...(outOfOrderAt === undefined
      ? []
      : [
          `  ${showLocation(outOfOrderAt)} receives a response that no earlier line can have sent, so the order of later lines was not relied on.`,
        ]),
  ]
}

/** Returns the lines of the text report for the run called `name`. */
export const showMonitoredRun = (name: string, run: MonitoredRun): readonly string[] => [
  ...run.results.flatMap((result) => showResult(name, result)),
  ...run.tornLines.map((at) => `  ${showLocation(at)} is incomplete and was ignored.`),
]
