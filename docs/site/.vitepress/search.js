/** The options of the site's search, tuned for queries that are phrased as questions. */

/**
 * Returns a word's stem, or null for a word that is too common to index. "Node" counts as "server",
 * which is the paper's term. VitePress sends this function to the browser as source text, so it
 * cannot refer to anything outside itself.
 */
const processTerm = (term) => {
  const word = term.toLowerCase()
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

/** Returns the HTML to index for a page, without its source excerpts. */
const _render = (source, env, md) =>
  UNINDEXED.test(env.relativePath)
    ? ''
    : md.render(source, env).replace(/<div class="language-(?:tla|ts|diff)\b[^]*?<\/pre>/g, '')

/** Ranks guides and lessons above the other pages. This function is also sent as source text. */
const boostDocument = (url) => (/\/(?:check|learn|practice)\//.test(url) ? 1.5 : 1)

export const search = {
  provider: 'local',
  options: {
    _render,
    miniSearch: {
      options: { processTerm },
      searchOptions: { fuzzy: 0.15, boost: { title: 3, titles: 2, text: 1 }, boostDocument },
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
