/** Extracts and tokenizes declarations of the core, without loading a compiler in the browser. */

/**
 * Returns the TypeScript counterpart of a TLA+ definition, without its comment, or undefined if it
 * has none. A rule has the name of its action, and a predicate starts with a lowercase letter.
 */
export const counterpartOf = (source: string, name: string): string | undefined => {
  const names = `${name}|${name.charAt(0).toLowerCase()}${name.slice(1)}`
  return new RegExp(String.raw`^(?:export )?const (?:${names})\b.*(?:\n+[ )}\]>].*)*`, 'm').exec(
    source,
  )?.[0]
}

/** Matches one token. The name of the matching group is the token's kind. */
const TOKENS = new RegExp(
  [
    String.raw`(?<comment>//.*)`,
    String.raw`(?<string>'[^']*')`,
    String.raw`(?<keyword>(?:as|const|else|export|for|if|in|let|of|readonly|return)\b)`,
    String.raw`(?<constant>(?:\d+|true|false|null|undefined)\b)`,
    String.raw`(?<name>[A-Z]\w*|\w+(?=\(| = \())`,
    String.raw`(?<plain>\w+|.)`,
  ].join('|'),
  'g',
)

/** Splits a line of TypeScript into tokens for syntax highlighting. */
export const tokensOf = (
  line: string,
): readonly { readonly text: string; readonly kind: string }[] =>
  [...line.matchAll(TOKENS)].map(({ 0: text, groups = {} }) => ({
    text,
    kind: Object.keys(groups).find((name) => groups[name] !== undefined) ?? 'plain',
  }))
