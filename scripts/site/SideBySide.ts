/** Lays out the `pair` blocks of a page for the site. On GitHub, their parts follow one another. */
import { actionOf, type Pair, parsePair } from '../pages/Pair.ts'
import { fenced } from '../pages/Region.ts'

/** Matches the paper's rule if there is one, and a block's opening line and contents. */
const BLOCK = /^((?:> .*\n)+\n)?(<!-- pair\b.*)\n([^]*?)^<!-- \/pair -->$/gm
const CODE = /^```[^]*?^```$/gm

const TITLES = { tla: 'TLA+', ts: 'TypeScript' }

const element = (name: string, ...children: readonly string[]): string =>
  [`<div class="${name}">`, ...children, '</div>'].join('\n\n')

const layOut = (pair: Pair, rule: string, contents: string): string => {
  const languages = (['tla', 'ts'] as const).filter((language) =>
    pair.rows.some((row) => row[language].length > 0),
  )
  const version = pair.options.join(' + ')
  const codeBlocks = [...(contents.match(CODE) ?? [])]
  const rows = pair.rows.map((row) =>
    languages.map((language) => (row[language].length > 0 && codeBlocks.shift()) || '<div></div>'),
  )
  const columns = languages.map((language, k) =>
    element(
      'pair-column',
      `<p class="pair-title"><b>${TITLES[language]}</b> ${version || 'basic Raft'}</p>`,
      ...rows.flatMap((cells) => cells[k] ?? []),
    ),
  )
  const link = contents.replace(CODE, '').trim()
  return element('pair', rule, element('pair-code', ...columns), link)
}

/** Returns a page in which each block is one element, with its rule, its columns and its link. */
export const layOutPairs = (page: string): string =>
  page.replace(BLOCK, (block, rule: string | undefined, marker: string, contents: string) => {
    const pair = parsePair(marker)
    return pair === undefined ? block : layOut(pair, rule ?? '', contents)
  })

/** Returns the Markdown of each action's block in a page, including its rule. */
export const actionBlocks = (page: string): readonly { action: string; text: string }[] =>
  [...page.matchAll(BLOCK)].flatMap(([text, , marker = '']) => {
    const pair = parsePair(marker)
    const action = pair && actionOf(pair)
    return action === undefined ? [] : [{ action, text }]
  })

/**
 * Returns Markdown with the lessons' block for each action of basic Raft, in the order of `Next`,
 * followed by both complete files.
 */
export const sideBySide = (lessons: readonly string[], tla: string, ts: string): string =>
  [
    ...lessons
      .flatMap(actionBlocks)
      .toSorted((a, b) => tla.lastIndexOf(`: ${a.action}(`) - tla.lastIndexOf(`: ${b.action}(`))
      .map(({ action, text }) => `## ${action}\n\n${text}`),
    '## Complete files',
    '::: code-group',
    fenced('tla [Raft.tla]', tla.trimEnd()),
    fenced('ts [Raft.ts]', ts.trimEnd()),
    ':::',
  ].join('\n\n')
