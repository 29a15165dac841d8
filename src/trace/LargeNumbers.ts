/**
 * Numbers from 2^53 on, which JSON.parse rounds. They keep their logged text as raw JSON, which
 * JSON.stringify writes unchanged.
 */

/** A number with its logged text. Only `largeNumber` creates one. */
export interface LargeNumber {
  readonly rawJSON: string
}

/** The parts of ES2026 that the declarations of TypeScript 6 lack. */
interface JsonWithSource {
  readonly rawJSON: (text: string) => LargeNumber
  readonly isRawJSON: (value: unknown) => boolean
  readonly parse: (
    text: string,
    reviver: (key: string, value: unknown, context: { readonly source: string }) => unknown,
  ) => unknown
}

const json = JSON as JsonWithSource & typeof JSON

/** Returns the number that a JSON literal spells. */
export const largeNumber = (text: string): LargeNumber => json.rawJSON(text)

export const isLargeNumber = (value: unknown): value is LargeNumber =>
  typeof value === 'object' && value !== null && 'rawJSON' in value && json.isRawJSON(value)

/** Returns true for a number from JSON.parse that may differ from its text by 1 or more. */
export const mayBeRounded = (value: unknown): boolean =>
  typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER

/**
 * Parses valid JSON, in which a large number stays a double only if that prints as the same text.
 * It is several times slower than JSON.parse.
 */
export const parseExactly = (text: string): unknown =>
  json.parse(text, (_key, value, { source }) =>
    mayBeRounded(value) && String(value) !== source ? largeNumber(source) : value,
  )

/** The most zeros that `decimalOf` writes out. Every finite double has fewer. */
const MAX_ZEROS = 400n

/**
 * Returns one text for all spellings of a large number: its digits if it is an integer, or else
 * digits with an exponent. An integer with very many trailing zeros also keeps an exponent.
 */
export const decimalOf = (text: string): string => {
  const [mantissa = '', exponent = '0'] = text.toLowerCase().split('e')
  const [whole = '', fraction = ''] = mantissa.split('.')
  const digits = (whole + fraction).replace(/^(-?)0+/, '$1')
  let end = digits.length
  while (digits[end - 1] === '0') end--
  const zeros = BigInt(exponent) + BigInt(digits.length - end - fraction.length)
  const suffix = zeros >= 0n && zeros <= MAX_ZEROS ? '0'.repeat(Number(zeros)) : `e${zeros}`
  return digits.slice(0, end) + suffix
}

export const isLargeInteger = (value: unknown): value is LargeNumber =>
  isLargeNumber(value) && !decimalOf(value.rawJSON).includes('e-')

/**
 * Returns a text that is the same for equal numbers. If JavaScript prints some double as this number,
 * it is that text, so that a value has the same hash in a program and in the program's trace.
 */
export const canonicalText = ({ rawJSON }: LargeNumber): string => {
  const [exact, double] = [decimalOf(rawJSON), Number(rawJSON)]
  return Number.isFinite(double) && decimalOf(String(double)) === exact ? String(double) : exact
}
