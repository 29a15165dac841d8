/** Checks the search for leaks against the index of findings, which the release checklist follows. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { detailFinder } from './Disclosure.ts'
import { mentionFinder } from './Mentions.ts'

const sections = readFileSync('private/reports/README.md', 'utf8').split(/^(?=#+ )/m)

const sectionNamed = (title: string): number =>
  sections.findIndex((text) => text.startsWith(`## ${title}\n`))

/** Returns the list items and the table rows in a section, without the tables' headers. */
const itemsIn = (section = ''): readonly string[] =>
  section.match(/^([-*]|\d+\.) .*(\n {2}.*)*|^\|(?! ?-).*$(?!\n\| ?-)/gm) ?? []

/** Each finding belongs under a heading with its project's name, and any version in a final word. */
const findings = sections
  .slice(sectionNamed('Findings without a reproducer'))
  .flatMap((section) => {
    const [, project = 'no project'] = /^### (.+?)( [\d.]+| [\da-f]{7})?$/m.exec(section) ?? []
    const items = itemsIn(section)
    const isProse = items.length === 0 && section.startsWith('###')
    return (isProse ? [section] : items).map((text) => ({ project, text }))
  })

const projects = [...new Set(findings.map(({ project }) => project))].toSorted()

test('a project cannot enter the index in a form that these tests would overlook', (t) => {
  const first = sectionNamed('Findings without a reproducer')
  const headings = sections.map((section) => section.replace(/\n.*/s, ''))
  const remedy = 'List each finding under a third-level heading with the name of its project.'
  t.deepEqual(
    headings.filter((heading, k) => k < first || !heading.startsWith('### ')),
    [
      '# Bug reports for library maintainers',
      '## Send these first',
      '## Hints in the public tree',
      '## Reporting channels',
      '## Send a report',
      '## Upstream tests',
      '## Make a bug public',
      '## Findings without a reproducer',
      '## Findings without a harness',
      '## Retired libraries and versions',
      '## All findings',
    ],
    remedy,
  )
  t.deepEqual(
    findings.filter(({ text }) => text.startsWith('- **')),
    [],
    remedy,
  )
})

test('the table of reporting channels has exactly the projects with findings', (t) => {
  const rows = itemsIn(sections[sectionNamed('Reporting channels')])
  t.true(projects.includes('hashicorp/raft'))
  t.deepEqual(rows.map((row) => row.split('|')[1]?.trim() ?? '').toSorted(), projects)
})

test('the search for leaks knows the name of every project in the index', (t) => {
  const find = mentionFinder()
  t.deepEqual(
    projects.filter((project) =>
      [project, project.toLowerCase()].some(
        (name) => find(`${name} forgets its vote.`).length === 0,
      ),
    ),
    // Disclosure.ts has a clue for each finding of this project instead.
    ['etcd-io/raft'],
    'Add the project to private/export/Mentions.ts.',
  )
})

test('every undisclosed finding is a leak next to the name of its project', (t) => {
  const finders = [mentionFinder(), detailFinder()]
  const missed = findings
    .filter(({ text }) => !text.includes('| Yes |'))
    .map(({ project, text }) => `${project} ${text}`)
    .filter((text) => finders.every((find) => find(text).length === 0))
  t.deepEqual(missed, [])
})

test('the first report to send is the one that a public fix in another library reveals', (t) => {
  const [first = ''] = itemsIn(sections[sectionNamed('Send these first')])
  t.regex(first, /raft-rs-removed-leader-read\.md.*etcd-io\/raft#536/)
})
