/** What the site makes of the Markdown of `docs`, which stays as a code host wants it. */
import { readFileSync } from 'node:fs'
import type { MarkdownOptions } from 'vitepress'
import { anchorOf, hrefOf, sourcesAt } from '../../../scripts/site/Links.ts'
import { sideBySide } from '../../../scripts/site/SideBySide.ts'
import { highlightDifference, highlightTla } from '../../../scripts/site/Signs.ts'

type Markdown = Parameters<NonNullable<MarkdownOptions['config']>>[0]

/** What VitePress says of the page that it renders. */
interface PageOf {
  readonly relativePath: string
}

/** `<!-- component DropATrace -->`: here the site shows what `theme/index.js` has under this name. */
const COMPONENT = /^<!-- component (\w+)(.*) -->\s*$/

const showComponents = ({ renderer }: Markdown): void => {
  const before = renderer.rules.html_block
  renderer.rules.html_block = (tokens, at, ...rest) => {
    const [, name, props = ''] = COMPONENT.exec(tokens[at]?.content ?? '') ?? []
    return name === undefined
      ? (before?.(tokens, at, ...rest) ?? '')
      : `<div class="component ${name}"><ClientOnly><${name}${props} /></ClientOnly></div>\n`
  }
}

const showPlainRaft = ({ core }: Markdown): void => {
  core.ruler.before('normalize', 'side-by-side', (state) => {
    state.src = state.src.replace('<!-- side by side -->', () =>
      sideBySide(
        readFileSync('docs/basic/Raft.tla', 'utf8'),
        readFileSync('docs/basic/Raft.ts', 'utf8'),
      ),
    )
  })
}

const isGoal = ({ content }: { readonly content: string }): boolean =>
  COMPONENT.exec(content)?.[1] === 'Goal'

/**
 * Where no code host is known, what leads to a source is text; and so is what leads to the playground from where
 * a task can be played.
 */
const linkToSources = ({ core }: Markdown, sources: string | undefined): void => {
  core.ruler.push('links-to-sources', ({ tokens, env }) => {
    const { relativePath: page } = env as PageOf
    const hasGoal = tokens.some(isGoal)
    for (const { children } of tokens)
      for (const [at, token] of (children ?? []).entries()) {
        if (token.type !== 'link_open') continue
        const link = token.attrGet('href') ?? ''
        const href = hasGoal && link === 'Playground.md' ? undefined : hrefOf(sources, page, link)
        if (href !== undefined) {
          token.attrSet('href', href)
          continue
        }
        const close = children?.slice(at).find(({ type }) => type === 'link_close')
        for (const end of [token, close]) if (end) Object.assign(end, { tag: 'span', attrs: null })
      }
  })
}

/** A column without a title has no header, and who hears the table is not told of one. */
const dropEmptyHeaders = ({ core }: Markdown): void => {
  core.ruler.push('empty-headers', ({ tokens }) => {
    tokens.forEach(({ type }, at) => {
      if (type !== 'th_open' || tokens[at + 1]?.content !== '') return
      for (const end of [tokens[at], tokens[at + 2]]) if (end) end.tag = 'td'
    })
  })
}

/** @param environment names the code host */
export const markdownOf = (environment: NodeJS.ProcessEnv): MarkdownOptions => ({
  // The usual ones are too faint for many.
  theme: { light: 'github-light-high-contrast', dark: 'github-dark-high-contrast' },
  anchor: { slugify: anchorOf },
  config: (md) => {
    showComponents(md)
    showPlainRaft(md)
    dropEmptyHeaders(md)
    linkToSources(md, sourcesAt(environment))
    const { highlight } = md.options
    md.options.highlight = (code, language, attributes) => {
      if (language === 'tla') return highlightTla(code)
      // The specification alone is shown in differences.
      if (language === 'diff') return highlightDifference(code)
      return highlight?.(code, language, attributes) ?? ''
    }
  },
})
