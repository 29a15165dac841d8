/** Markdown plugins that adapt the pages in `docs`, which are written for GitHub, to the site. */
import { readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path/posix'
import type { MarkdownOptions } from 'vitepress'
import { markDefinitions } from '../../../scripts/site/Definitions.ts'
import { anchorOf, hrefOf, repositoryUrl } from '../../../scripts/site/Links.ts'
import { withoutMarkdownOnly } from '../../../scripts/site/MarkdownOnly.ts'
import { layOutPairs, sideBySide } from '../../../scripts/site/SideBySide.ts'
import { highlightDiff, highlightTla, markDiff } from '../../../scripts/site/Highlight.ts'

type Markdown = Parameters<NonNullable<MarkdownOptions['config']>>[0]

/** The environment that VitePress passes to Markdown plugins for the current page. */
interface PageEnv {
  readonly relativePath: string
}

/** Matches a marker such as `<!-- component DropATrace -->`. See `theme/index.js` for the names. */
const COMPONENT = /^<!-- component (\w+)(.*) -->\s*$/

const showComponents = ({ renderer }: Markdown): void => {
  const defaultRule = renderer.rules.html_block
  renderer.rules.html_block = (tokens, at, ...rest) => {
    const [, name, props = ''] = COMPONENT.exec(tokens[at]?.content ?? '') ?? []
    return name === undefined
      ? (defaultRule?.(tokens, at, ...rest) ?? '')
      : `<div class="component ${name}"><ClientOnly><${name}${props} /></ClientOnly></div>\n`
  }
}

const dropMarkdownOnly = ({ core }: Markdown): void => {
  core.ruler.after('normalize', 'markdown-only', (state) => {
    state.src = withoutMarkdownOnly(state.src)
  })
}

const basicRaft = (): string =>
  sideBySide(
    readdirSync('docs/learn').map((name) => readFileSync(`docs/learn/${name}`, 'utf8')),
    readFileSync('docs/basic/Raft.tla', 'utf8'),
    readFileSync('docs/basic/Raft.ts', 'utf8'),
  )

/** Puts code blocks side by side or in tabs. On GitHub, they simply follow one another. */
const arrangeCodeBlocks = ({ core }: Markdown): void => {
  core.ruler.before('normalize', 'arrange-code-blocks', (state) => {
    state.src = layOutPairs(state.src.replace('<!-- side by side -->', basicRaft))
      .replaceAll('<!-- tabs -->', '::: code-group')
      .replaceAll('<!-- /tabs -->', ':::')
  })
}

/** Collapses the text between `<!-- help -->` and `<!-- /help -->`, which GitHub shows in full. */
const collapseHelp = ({ core }: Markdown): void => {
  core.ruler.before('normalize', 'collapse-help', (state) => {
    state.src = state.src
      .replace(
        /^<!-- help -->$/m,
        '<aside class="help vp-doc" aria-label="Help"><details><summary>How to use</summary>',
      )
      .replace(/^<!-- \/help -->$/m, '</details></aside>')
  })
}

const DOTS = { '🔴': 'red', '🟡': 'yellow', '🟢': 'green' }

/** Draws colored circles with CSS, because not every system has an emoji font. */
const drawDots = ({ core }: Markdown): void => {
  core.ruler.before('normalize', 'dots', (state) => {
    for (const [emoji, color] of Object.entries(DOTS))
      state.src = state.src.replaceAll(emoji, `<span class="result-dot ${color}"></span>`)
  })
}

const isGoal = ({ content }: { readonly content: string }): boolean =>
  COMPONENT.exec(content)?.[1] === 'Goal'

/**
 * Rewrites links for the site. A link to a source file becomes plain text if the repository URL is
 * unknown, followed by the file's path unless the text names the file. A link to the playground
 * becomes plain text on a page that embeds its own exercise.
 */
const linkToSources = ({ core, utils }: Markdown, sources: string | undefined): void => {
  core.ruler.push('links-to-sources', ({ tokens, env }) => {
    const { relativePath: page } = env as PageEnv
    const hasGoal = tokens.some(isGoal)
    for (const { children } of tokens)
      for (const [at, token] of (children ?? []).entries()) {
        if (token.type !== 'link_open') continue
        const link = token.attrGet('href') ?? ''
        const isEmbedded = hasGoal && /(^|\/)playground\.md$/.test(link)
        const href = isEmbedded ? undefined : hrefOf(sources, page, link)
        if (href !== undefined) {
          token.attrSet('href', href)
          continue
        }
        const rest = children?.slice(at) ?? []
        const length = rest.findIndex(({ type }) => type === 'link_close')
        const text = rest
          .slice(0, length)
          .map(({ content }) => content)
          .join('')
        const path = join('docs', dirname(page), link.replace(/[?#].*/, ''))
        const isNamed = isEmbedded || text.includes(basename(path))
        const suffix = isNamed ? '' : ` (<code>${utils.escapeHtml(path)}</code>)`
        Object.assign(token, { tag: 'span', attrs: null })
        Object.assign(rest[length] ?? {}, { type: 'html_inline', content: `</span>${suffix}` })
      }
  })
}

/** Turns empty table headers into ordinary cells, so that screen readers do not announce them. */
const dropEmptyHeaders = ({ core }: Markdown): void => {
  core.ruler.push('empty-headers', ({ tokens }) => {
    tokens.forEach(({ type }, at) => {
      if (type !== 'th_open' || tokens[at + 1]?.content !== '') return
      for (const end of [tokens[at], tokens[at + 2]]) if (end) end.tag = 'td'
    })
  })
}

const anchorDefinitions = ({ renderer }: Markdown): void => {
  const render = renderer.render.bind(renderer)
  renderer.render = (tokens, options, env: PageEnv) =>
    markDefinitions(env.relativePath, render(tokens, options, env))
}

/** Returns the site's Markdown options. `environment` supplies the repository URL in CI. */
export const markdownOf = (environment: NodeJS.ProcessEnv): MarkdownOptions => ({
  // The default syntax highlighting themes have too little contrast to be accessible.
  theme: { light: 'github-light-high-contrast', dark: 'github-dark-high-contrast' },
  anchor: { slugify: anchorOf },
  config: (md) => {
    showComponents(md)
    dropMarkdownOnly(md)
    arrangeCodeBlocks(md)
    collapseHelp(md)
    drawDots(md)
    dropEmptyHeaders(md)
    anchorDefinitions(md)
    linkToSources(md, repositoryUrl(environment))
    const { highlight } = md.options
    md.options.highlight = (code, language, attributes) => {
      if (language === 'tla') return highlightTla(code)
      if (language === 'diff' && attributes === 'ts')
        return markDiff(code, (source) => highlight?.(source, 'ts', '') ?? '')
      if (language === 'diff') return highlightDiff(code)
      return highlight?.(code, language, attributes) ?? ''
    }
  },
})
