/** Formats the results of testing an implementation for the known bugs in the bug gallery. */
import type { GalleryFinding } from '../fuzz/gallery/GalleryBug.ts'
import { plural } from './Format.ts'
import { showTable } from './Table.ts'

const verdictOf = (finding: GalleryFinding): string => {
  if (finding.verdict === 'not tested') return `not tested: ${finding.why}`
  if (finding.verdict === 'not affected') return finding.verdict
  const network = finding.reordered ? '; the run duplicates or reorders messages' : ''
  return `AFFECTED: ${finding.symptom} (source: ${finding.seenIn}${network})`
}

/** Formats a table with one row per gallery test, followed by a line of totals. */
export const showFindings = (findings: readonly GalleryFinding[]): readonly string[] => {
  const count = (wanted: GalleryFinding['verdict']) =>
    findings.filter(({ verdict }) => verdict === wanted).length
  return [
    ...showTable(
      ['bug', 'catalog', 'section', 'verdict'].map((heading) => ({ heading, align: 'left' })),
      findings.map((finding) => [
        finding.name,
        String(finding.catalogNumber),
        finding.section,
        verdictOf(finding),
      ]),
    ),
    `${plural(findings.length, 'gallery test')}: ${count('affected')} affected, ${count('not affected')} not affected, ${count('not tested')} not tested.`,
  ]
}
