/** Reads the catalog of common Raft bugs from its page. Gallery runs and mutants refer to its numbers. */
import { readFileSync } from 'node:fs'

/** The page's section for each bug, starting with the text of its heading, with lines unwrapped. */
const bugSections = readFileSync('docs/results/common-bugs.md', 'utf8')
  .replace(/(?<=.)\n *(?=[^\s-])/g, ' ')
  .split(/^### /m)
  .slice(1)

/** Returns the text after `- **<label>:**` in a bug's section, or '' if there is no such item. */
export const fieldOf = (number: number, label: string): string =>
  new RegExp(`^- \\*\\*${label}:\\*\\* (.*)$`, 'm').exec(bugSections[number - 1] ?? '')?.[1] ?? ''

const withoutLinks = (text: string): string => text.replace(/\[([^\]]+)\]\([^)]+\)/g, '$1')

/** The bugs in the order of the page. `seenIn` has the sources, such as `owner/repo#123`. */
export const catalog = bugSections.map((section, k) => {
  const [, number, title = ''] = /^(\d+)\. (.*)/.exec(section.replaceAll('`', '')) ?? []
  const sources = withoutLinks(fieldOf(k + 1, 'Seen in'))
  return { number: Number(number), title, seenIn: sources === '' ? [] : sources.split(', ') }
})
