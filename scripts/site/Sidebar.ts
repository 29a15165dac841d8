/** Builds the site's sidebar from the table of contents in `docs/README.md`. */
import { readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'

/** A VitePress sidebar item. The sidebar order also determines the previous and next page links. */
export interface SidebarItem {
  readonly text: string
  readonly link?: string
  readonly collapsed?: boolean
  readonly items?: SidebarItem[]
}

const titleOf = (file: string): string =>
  /^# (.+)$/m.exec(readFileSync(file, 'utf8'))?.[1] ?? basename(file, '.md')

/** Returns a page's title without a trailing parenthetical or a subtitle after a colon. */
const shortTitleOf = (file: string): string =>
  titleOf(file)
    .replace(/ \([^)]*\)$/, '')
    .replace(/^([^:]+): .*$/, '$1')

/** Returns the paths of the Markdown files that a text links to, in order. */
const linkedFrom = (text: string): readonly string[] =>
  [...text.matchAll(/\]\(([^)#]+\.md)/g)].map(([, path = '']) => path)

/**
 * Returns a page's sidebar item. A README becomes a collapsed group of the pages that it links to.
 */
const sidebarItemOf = (docs: string, path: string): SidebarItem => {
  const file = join(docs, path)
  const text = shortTitleOf(file)
  if (basename(path) !== 'README.md') return { text, link: `/${path.replace(/\.md$/, '')}` }
  const directory = dirname(path)
  const items = linkedFrom(readFileSync(file, 'utf8')).map((name) => join(directory, name))
  return {
    ...{ text, link: `/${directory}/`, collapsed: true },
    items: items.map((item) => sidebarItemOf(docs, item)),
  }
}

/**
 * Returns the sidebar groups. Each bold line before the first `##` heading of `docs/README.md`
 * starts a group, which contains the pages linked below that line.
 *
 * @param docs the directory that contains the pages
 */
export const sidebarOf = (docs: string): SidebarItem[] => {
  const [list = ''] = readFileSync(join(docs, 'README.md'), 'utf8').split(/^## /m)
  const [, ...groups] = list.split(/^\*\*(.+)\*\*$/m)
  return groups.flatMap((text, at) =>
    at % 2 === 1
      ? []
      : [
          {
            text,
            items: linkedFrom(groups[at + 1] ?? '').map((path) => sidebarItemOf(docs, path)),
          },
        ],
  )
}
