/** What the bug gallery found, for people. */
import type { Finding } from '../adapter/gallery/Bug.ts'
import { plural } from './Figures.ts'
import { showTable } from './Table.ts'

const verdictOf = (finding: Finding): string => {
  if (finding.verdict === 'cannot be tried') return `cannot be tried: ${finding.why}`
  if (finding.verdict === 'has not') return finding.verdict
  const network = finding.reordered ? '; the run repeats or reorders messages' : ''
  return `HAS IT: ${finding.symptom} (as ${finding.seenIn}${network})`
}

/** A row for each bug, and the sum below. */
export const showFindings = (findings: readonly Finding[]): readonly string[] => {
  const count = (wanted: Finding['verdict']) =>
    findings.filter(({ verdict }) => verdict === wanted).length
  return [
    ...showTable(
      ['bug', 'section', 'verdict'].map((heading) => ({ heading, align: 'left' })),
      findings.map((finding) => [finding.name, finding.section, verdictOf(finding)]),
    ),
    `Of ${plural(findings.length, 'known bug')} it has ${count('has it')} and has not ${count('has not')}; ${count('cannot be tried')} cannot be tried.`,
  ]
}
