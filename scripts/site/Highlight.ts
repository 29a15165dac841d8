/** A TLA+ syntax highlighter that annotates each symbol with its meaning. */

/** Tooltips for readers who are new to TLA+. A symbol must be listed before any of its prefixes. */
const MEANINGS = {
  '<<>>': 'the empty sequence',
  '<=>': 'if and only if',
  '|->': 'maps to: gives the value of a record field or of a function at an argument',
  '/\\': 'and',
  '\\/': 'or',
  '==': 'is defined as',
  '=>': 'implies: if the left side is true, so is the right side',
  '<=': 'is at most',
  '>=': 'is at least',
  '->': '[S -> T] is the set of functions from S to T; in CASE, “then”',
  '<<': 'starts a sequence',
  '>>': 'ends a sequence',
  '..': 'a..b is the set of integers from a to b, inclusive',
  ':>': 'k :> v is the function that maps only k to v',
  '@@': 'merges two functions, preferring the left one where both are defined',
  '[]': 'always; in CASE, separates the branches',
  ']_': '[A]_v is an A step or a step that leaves v unchanged',
  '{}': 'the empty set',
  "'": 'the value in the next state',
  '~': 'not',
  '#': 'is not equal to',
  '!': 'in EXCEPT, the function or record being updated',
  '@': 'in EXCEPT, the old value of the element being updated',
  '\\A': 'for all',
  '\\E': 'there exists',
  '\\in': 'is an element of, or ranges over',
  '\\notin': 'is not an element of',
  '\\subseteq': 'is a subset of',
  '\\cup': 'set union',
  '\\cap': 'set intersection',
  '\\o': 'sequence concatenation',
  '\\X': 'Cartesian product: the set of all pairs',
  '\\': 'set difference: the left set without the elements of the right set',
  CASE: 'the value of a branch whose condition is true',
  CHOOSE: 'an arbitrary but fixed value that satisfies the condition',
  DOMAIN: 'the set of arguments for which a function is defined',
  EXCEPT: 'a copy of the function or record with the following changes',
  IN: 'starts the expression that uses the LET definitions',
  LET: 'introduces local definitions for the expression after IN',
  OTHER: 'the default branch, used if no condition is true',
  SUBSET: 'the set of all subsets of',
  UNCHANGED: 'these variables keep their values in the next state',
  UNION: 'the union of a set of sets',
} as const satisfies Readonly<Record<string, string>>

const isSymbol = (text: string): text is keyof typeof MEANINGS => Object.hasOwn(MEANINGS, text)

const isWord = (symbol: string): boolean => /\w$/.test(symbol)

const anyOf = (symbols: readonly string[]): string =>
  symbols.map((symbol) => symbol.replace(/\W/g, '\\$&')).join('|')

const WORDS = anyOf(Object.keys(MEANINGS).filter(isWord))
const PUNCTUATION = anyOf(Object.keys(MEANINGS).filter((symbol) => !isWord(symbol)))

/** Matches one token. The name of the matching group is the token's kind. */
const TOKENS = new RegExp(
  [
    String.raw`(?<comment>\\\*.*|\(\*[^]*?\*\))`,
    String.raw`(?<string>"[^"\n]*")`,
    String.raw`(?<symbol>(?:${WORDS})\b|${PUNCTUATION})`,
    String.raw`(?<keyword>(?:ASSUME|CONSTANTS?|ELSE|EXTENDS|FALSE|IF|INSTANCE|LOCAL|MODULE|RECURSIVE|THEN|THEOREM|TRUE|VARIABLES?)\b)`,
    String.raw`(?<plain>\w+|[^])`,
  ].join('|'),
  'g',
)

const escapeHtml = (text: string): string =>
  text.replace(/&/g, '&amp;').replace(/</g, '&lt;').replace(/>/g, '&gt;').replace(/"/g, '&quot;')

const show = (text: string, kind: string, isFirstSymbol: boolean): string => {
  const html = escapeHtml(text)
  if (kind === 'plain') return html
  const help = isSymbol(text)
    ? ` tabindex="${isFirstSymbol ? 0 : -1}" data-meaning="${escapeHtml(MEANINGS[text])}"`
    : ''
  return `<span class="tla-${kind}"${help}>${html}</span>`
}

const highlighted = (code: string): string => {
  const tokens = [...code.matchAll(TOKENS)].map(({ 0: text, groups = {} }) => ({
    text,
    kind: Object.keys(groups).find((name) => groups[name] !== undefined) ?? 'plain',
  }))
  const first = tokens.findIndex(({ kind }) => kind === 'symbol')
  return tokens.map(({ text, kind }, at) => show(text, kind, at === first)).join('')
}

/** Returns the HTML of each line of TLA+ source. No comment may span several lines. */
export const highlightTlaLines = (lines: readonly string[]): readonly string[] =>
  highlighted(lines.join('\n')).split('\n')

const block = (html: string): string => `<pre class="tla" v-pre><code>${html}</code></pre>`

/**
 * Returns TLA+ source as a highlighted HTML block. Only the first symbol is a Tab stop, and the
 * site's script moves focus to the other symbols with the arrow keys.
 */
export const highlightTla = (code: string): string => block(highlighted(code))

/** VitePress's CSS classes for diff lines. VitePress draws the leading `+` or `-` itself. */
const DIFF_CLASSES: Readonly<Record<string, string>> = { '+': 'diff add', '-': 'diff remove' }

/**
 * Returns a TLA+ diff as a highlighted HTML block. Each line must start with `+`, `-`, or a space.
 */
export const highlightDiff = (code: string): string => {
  const lines = code.split('\n')
  const shown = highlighted(lines.map((line) => line.slice(1)).join('\n')).split('\n')
  const marked = shown.map((html, at) => {
    const change = DIFF_CLASSES[lines[at]?.charAt(0) ?? '']
    return change === undefined ? html : `<span class="${change}">${html}</span>`
  })
  return block(marked.join('\n'))
}

/**
 * Returns a diff in another language as a highlighted HTML block.
 *
 * @param highlight VitePress's highlighter, which wraps each line in an element of class `line`
 */
export const markDiff = (code: string, highlight: (source: string) => string): string => {
  const changes = code.split('\n').map((line) => DIFF_CLASSES[line.charAt(0)] ?? '')
  return highlight(code.replace(/^./gm, '')).replace(/(?<=class="line)(?=")/g, () =>
    ` ${changes.shift() ?? ''}`.trimEnd(),
  )
}
