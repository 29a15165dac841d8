/** Decodes lines of UTF-8. Invalid bytes are marked, because they matter only in a line that is used. */

/** Stands for invalid bytes. It is a lone surrogate, which valid UTF-8 never decodes to. */
export const INVALID_BYTE = '\udcff'

export const SAVE_AS_UTF8 =
  'save the file as UTF-8 (the > of Windows PowerShell writes UTF-16), or fix the program that writes it'

export const NEWLINE = 0x0a

const REPLACEMENT = '\ufffd'
const utf8 = new TextDecoder('utf-8', { ignoreBOM: true })

const isValid = (bytes: Uint8Array): boolean => {
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(bytes)
    return true
  } catch {
    return false
  }
}

/**
 * Returns the lines of the text, of which the last one has no newline and may be empty. A line may
 * contain U+FFFD itself, as in a binary command that was logged as text, so that is no sign of an error.
 */
export const decodeLines = (bytes: Uint8Array): readonly string[] => {
  const text = utf8.decode(bytes)
  const lines = text.split('\n')
  if (!text.includes(REPLACEMENT)) return lines
  let end = 0
  return lines.map((line) => {
    const start = end
    end = bytes.indexOf(NEWLINE, start) + 1 || bytes.length
    const isIntact = !line.includes(REPLACEMENT) || isValid(bytes.subarray(start, end))
    return isIntact ? line : line.replaceAll(REPLACEMENT, INVALID_BYTE)
  })
}

/** Returns the 1-based column of a decoded line's invalid bytes, or undefined if it has none. */
export const invalidColumn = (line: string): number | undefined =>
  // The search alone would also find the second half of a character such as U+1F4FF.
  line.includes(INVALID_BYTE) ? line.search(/\p{Surrogate}/u) + 1 || undefined : undefined
