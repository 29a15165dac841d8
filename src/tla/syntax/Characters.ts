/** Explains errors that are caused by a character that the user cannot see. */
import { TlaError } from './Diagnostic.ts'
import { type SourceText, spanAt } from './Span.ts'

/** Stands for bytes that were not valid UTF-8. */
export const REPLACEMENT = '\ufffd'

export const NOT_UTF8 =
  'Invalid UTF-8. Save the file as UTF-8. The `>` of Windows PowerShell writes UTF-16.'

/** Matches spaces, controls and format characters, except for the whitespace of ASCII. */
const invisible = /[^\P{Z} ]|[^\P{Cc}\t-\r]|\p{Cf}/u

const codeOf = (character: string): string =>
  `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`

/** Returns the message for an invalid byte or an invisible character, or undefined for any other. */
export const describeHidden = (character: string): string | undefined => {
  // Every other byte is zero if ASCII text is saved as UTF-16.
  if (character === REPLACEMENT || character === '\0') return NOT_UTF8
  if (!invisible.test(character)) return undefined
  const name = character === '\u00a0' ? 'no-break space' : 'invisible character'
  return `Unexpected ${name} (${codeOf(character)}). Replace it with a space, or remove it.`
}

/**
 * Returns the error for the first hidden character outside strings, or undefined if there is none.
 * A byte order mark may begin the text.
 */
export const findHiddenCharacter = ({ file, text }: SourceText): TlaError | undefined => {
  for (const { 0: found, index } of text.matchAll(/"(?:[^"\\\n]|\\.)*"|[^ -~\n]/gu)) {
    const message =
      found.startsWith('"') || (index === 0 && found === '\ufeff')
        ? undefined
        : describeHidden(found)
    if (message !== undefined)
      return new TlaError({ code: 'TLA001', message, span: spanAt(file, text, index) })
  }
  return undefined
}

/** Matches the line breaks of Unicode other than CR and LF. TLC does not end a comment at them. */
const otherLineBreak = /[\v\f\u0085\u2028\u2029]/

/**
 * Returns the offset just after the `\*` comment that opens at `start`. Throws a TlaError if an editor
 * may show a part of the comment as a line of its own, such as an invariant that would go unchecked.
 */
export const endOfLineComment = ({ file, text }: SourceText, start: number): number => {
  const newline = text.indexOf('\n', start)
  const end = newline < 0 ? text.length : newline
  const found = otherLineBreak.exec(text.slice(start, end))
  if (found === null || !/[^\s\u0085]/.test(text.slice(start + found.index, end))) return end
  throw new TlaError({
    code: 'TLA001',
    message: `The comment continues after ${codeOf(found[0])}, which some editors show as a line break. Replace it with a newline or a space.`,
    span: spanAt(file, text, start + found.index),
  })
}
