/** Reads the headings and links of Markdown pages, in the repository or in the installed package. */
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { anchorOf } from '../../scripts/site/Links.ts'

export const withoutCode = (text: string): string => text.replace(/^(```+)[^]*?^\1$/gm, '')

export const headingsOf = (text: string): readonly string[] =>
  [...withoutCode(text).matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) => heading)

/** Returns true if a link's file exists, and has the heading or the line (`#L7`) that the link names. */
export const isValidLink = (page: string, link: string): boolean => {
  const [path = '', anchor] = link.replace(/\?step=[^#]*/, '').split('#')
  const file = path === '' ? page : join(dirname(page), path)
  if (!existsSync(file)) return false
  if (anchor === undefined) return true
  const text = readFileSync(file, 'utf8')
  return /^L\d+$/.test(anchor)
    ? Number(anchor.slice(1)) <= text.trimEnd().split('\n').length
    : headingsOf(text).map(anchorOf).includes(anchor)
}

/** Returns the targets of a page's relative links and images that do not exist. */
export const brokenLinksIn = (page: string): readonly string[] =>
  [...withoutCode(readFileSync(page, 'utf8')).matchAll(/\]\(([^)\s]+)\)/g)]
    .map(([, link = '']) => link)
    .filter((link) => !/^[a-z]+:/.test(link) && !isValidLink(page, link))
