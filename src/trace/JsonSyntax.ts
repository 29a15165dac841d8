/**
 * Locates syntax errors in JSON. The messages of JSON.parse differ between engines, and some have no
 * position. This code runs only on text that JSON.parse has rejected.
 */

const WHITESPACE = /[ \t\r\n]*/y
/** Matches characters from the space on, except for a quote and a backslash, or one escape. */
const STRING_PART = /[ !#-[\]-\uffff]+|\\["\\/bfnrt]|\\u[\da-fA-F]{4}/y
const SCALAR = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/y
/** These match a token that the end of the text cuts short. */
const CUT_ESCAPE = /\\(?:u[\da-fA-F]{0,3})?$/y
const CUT_SCALAR = /(?:-|-?(?:0|[1-9]\d*)(?:\.|(?:\.\d+)?[eE][+-]?)|t|tru?|fa?|fals?|nu?|nul)$/y

/** Returns the end of a sticky pattern's match at `at`, or undefined if it does not match there. */
const endOf = (pattern: RegExp, text: string, at: number): number | undefined => {
  pattern.lastIndex = at
  return pattern.test(text) ? pattern.lastIndex : undefined
}

/** Returns the offset of a string's closing quote, or else of its first invalid character. */
const endOfContents = (text: string, quote: number): number => {
  let at = quote + 1
  for (let next; (next = endOf(STRING_PART, text, at)) !== undefined;) at = next
  return endOf(CUT_ESCAPE, text, at) ?? at
}

const endOfScalar = (text: string, at: number): number | undefined =>
  endOf(CUT_SCALAR, text, at) ?? endOf(SCALAR, text, at)

type Expected = 'value' | 'key' | ':' | ','

/**
 * Returns the token that must follow the one that begins with `character`, or undefined if that one is
 * not allowed. Does not handle a closing bracket.
 *
 * @param closer the bracket that closes the innermost open array or object
 */
const expectedAfter = (
  character: string,
  expected: Expected,
  closer: string | undefined,
): Expected | undefined => {
  if (expected === 'key') return character === '"' ? ':' : undefined
  if (expected === 'value' && character === '{') return 'key'
  if (expected === 'value') return character === '[' ? 'value' : ','
  if (character !== expected || closer === undefined) return undefined
  return character === ',' && closer === '}' ? 'key' : 'value'
}

/**
 * Returns the offset of the first character that cannot continue one JSON value. Returns the length of
 * the text if it is a value or the beginning of one.
 */
export const syntaxErrorAt = (text: string): number => {
  const closers: string[] = []
  let expected: Expected = 'value'
  let mayClose = false
  for (let at = 0; ; at++) {
    at = endOf(WHITESPACE, text, at) ?? at
    const character = text[at]
    if (character === undefined) return text.length
    const closes: boolean = mayClose && character === closers.at(-1)
    const next: Expected | undefined = closes
      ? ','
      : expectedAfter(character, expected, closers.at(-1))
    if (next === undefined) return at
    const opens = character === '{' || character === '['
    if (closes) closers.pop()
    else if (opens) closers.push(character === '{' ? '}' : ']')
    else if (character === '"') {
      at = endOfContents(text, at)
      if (text[at] !== '"') return at
    } else if (expected === 'value') {
      const end = endOfScalar(text, at)
      if (end === undefined) return at
      at = end - 1
    }
    expected = next
    mayClose = opens || next === ','
  }
}

const isEscaped = (text: string, at: number): boolean => {
  let start = at
  while (text[start - 1] === '\\') start--
  return (at - start) % 2 === 1
}

/**
 * Returns the offset of the brace that matches the text's final `}`, or undefined if there is none.
 * Scans backward, so the text before that brace may be anything.
 */
export const startOfLastObject = (text: string): number | undefined => {
  const trimmed = text.trimEnd()
  if (!trimmed.endsWith('}')) return undefined
  let [depth, isInString] = [0, false]
  for (let at = trimmed.length - 1; at >= 0; at--)
    if (text[at] === '"' && !isEscaped(text, at)) isInString = !isInString
    else if (!isInString && text[at] === '}') depth++
    else if (!isInString && text[at] === '{' && --depth === 0) return at
  return undefined
}
