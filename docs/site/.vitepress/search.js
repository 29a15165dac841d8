/**
 * The options of the site's search, tuned for queries that are phrased as questions. VitePress sends
 * the functions in `miniSearch` to the browser as source text, so they cannot refer to anything
 * outside themselves.
 *
 * A term that starts with `=` is a whole name, such as `=stalevote` for `stale-vote`. It matches only
 * the definition of that name (see scripts/site/Definitions.ts).
 */

/**
 * Splits a field, or a query if `field` is undefined, into terms. A hyphenated word counts both as
 * its parts and as one word, so that "noop" finds "no-op".
 */
const tokenize = (text, field) => {
  const words = text.match(/[\p{L}\p{N}]+(?:-[\p{L}\p{N}]+)*/gu) ?? []
  const joined = (word) => word.replaceAll('-', '')
  const terms = words.flatMap((word) =>
    word.includes('-') ? [...word.split('-'), joined(word)] : word,
  )
  if (field === 'title' && words.length === 1) return [...terms, `=${joined(words[0])}`]
  if (field !== undefined) return terms
  // The name of an unexplained deviation can be an instance of one of two patterns.
  const patterns = [
    ...(/\bdisabled-by-\w/.test(text) ? ['disabled-by-VARIABLE'] : []),
    ...(/(?:[A-Z]\w+\.\w+|\b[a-z]+[A-Z]\w+)-\w+(?![\w-])/.test(text) ? ['FIELD-DIRECTION'] : []),
  ]
  return [...terms, ...[...words, ...patterns].map((word) => `=${joined(word)}`)]
}

/**
 * Returns a word's stem, or null for a word that is too common to index. "Node" counts as "server",
 * which is the paper's term.
 */
const processTerm = (term) => {
  const word = term.toLowerCase()
  if (word.startsWith('=')) return word
  const common =
    /^(a|an|and|are|at|be|by|can|do|does|for|from|how|i|if|in|is|it|its|my|of|on|or|s|should|that|the|this|to|what|when|which|why|with)$/
  if (common.test(word)) return null
  return word
    .replace(/^nodes?$/, 'server')
    .replace(/ies$/, 'y')
    .replace(/(?<=\w{3})(?:ation|ing|ed|es|e|(?<!s)s)$/, '')
    .replace(/(?<=\w{3})([^aeious])\1$/, '$1')
}

/** Pages that would crowd the results with passing mentions of every topic. */
const UNINDEXED = /^(?:reference\/traceability|internals\/recipes)/

/** Returns a section for each definition in a page, which makes it a search result of its own. */
const definitionSections = (html) =>
  [...html.matchAll(/<(tr|li) id="(name-([\w-]+))">([^]*?)<\/\1>/g)]
    .map(([, , id, name, text]) => `<h2>${name}<a href="#${id}"></a></h2>${text}`)
    .join('\n')

/** Returns the HTML to index for a page, without its source excerpts. */
const _render = (source, env, md) => {
  if (UNINDEXED.test(env.relativePath)) return ''
  const html = md.render(source, env)
  const prose = html.replace(/<div class="language-(?:tla|ts|diff)\b[^]*?<\/pre>/g, '')
  return `${prose}\n${definitionSections(html)}`
}

/**
 * Ranks the definition of a name in the query first, and that of a matching pattern second. For other
 * terms, ranks guides and lessons above the other pages, and those above single definitions.
 */
const boostDocument = (url, term) => {
  const isDefinition = url.includes('#name-')
  if (!term.startsWith('=')) {
    if (isDefinition) return 0.4
    return /\/(?:check|learn|practice)\//.test(url) ? 1.5 : 1
  }
  if (!isDefinition) return 0
  return /-[A-Z]+$/.test(url) ? 1e3 : 1e6
}

export const search = {
  provider: 'local',
  options: {
    _render,
    miniSearch: {
      options: { tokenize, processTerm },
      searchOptions: {
        prefix: (term) => !term.startsWith('='),
        fuzzy: (term) => !term.startsWith('=') && 0.15,
        boost: { title: 3, titles: 2, text: 1 },
        boostDocument,
      },
    },
  },
}

/** Lets the search box take a whole question. VitePress cuts it off at 64 characters, and has no option for that. */
export const longQueries = {
  name: 'long-queries',
  enforce: 'pre',
  transform: (code, id) =>
    id.endsWith('/VPLocalSearchBox.vue') ? code.replace('maxlength="64"', 'maxlength="200"') : null,
}
