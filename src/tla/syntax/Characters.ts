/** Explains errors that are caused by a character that the user cannot see. */
import { TlaError } from './Diagnostic.ts'
import { type SourceText, spanAt } from './Span.ts'

/** Stands for bytes that were not valid UTF-8. */
export const REPLACEMENT = '\ufffd'

export const NOT_UTF8 =
  'Invalid UTF-8. Save the file as UTF-8. The `>` of Windows PowerShell writes UTF-16.'

/** Matches spaces, controls and format characters, except for the whitespace of ASCII. */
const invisible = /[^\P{Z} ]|[^\P{Cc}\t-\r]|\p{Cf}/u

/** Returns the message for an invalid byte or an invisible character, or undefined for any other. */
export const describeHidden = (character: string): string | undefined => {
  // Every other byte is zero if ASCII text is saved as UTF-16.
  if (character === REPLACEMENT || character === '\0') return NOT_UTF8
  if (!invisible.test(character)) return undefined
  const code = (character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')
  const name = character === '\u00a0' ? 'no-break space' : 'invisible character'
  return `Unexpected ${name} (U+${code}). Replace it with a space, or remove it.`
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
