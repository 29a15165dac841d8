/**
 * Turns codec validation errors into messages that give the path, the actual value, and the
 * expected value.
 */
import * as E from 'fp-ts/lib/Either.js'
import type * as t from 'io-ts'
import { match } from 'ts-pattern'
import type { Codec, CodecError, Form } from './Codec.ts'
import { signedIndex } from './ImpossibleValues.ts'
import { isLargeNumber } from './LargeNumbers.ts'
import { normalize, type ReadInteger } from './normalize.ts'

const MAX_SHOWN_LENGTH = 40

/**
 * Replaces anything nested too deeply to be displayed with null, so that JSON.stringify cannot
 * overflow the stack.
 */
const limitDepth = (value: unknown, levels = MAX_SHOWN_LENGTH): unknown => {
  if (typeof value !== 'object' || value === null || isLargeNumber(value)) return value
  if (levels === 0) return null
  return Array.isArray(value)
    ? value.map((item: unknown) => limitDepth(item, levels - 1))
    : Object.fromEntries(
        Object.entries(value).map(([key, item]) => [key, limitDepth(item, levels - 1)]),
      )
}

const truncate = (json: string): string =>
  json.length > MAX_SHOWN_LENGTH ? `${json.slice(0, MAX_SHOWN_LENGTH)}...` : json

/** Formats a value as JSON, truncated to 40 characters. Returns `missing` for undefined. */
export const show = (value: unknown): string =>
  value === undefined ? 'missing' : truncate(JSON.stringify(limitDepth(value)))

/**
 * Returns a value without most of the start that it shares with `other`, so that their first difference
 * is still visible after truncation to `maxLength` characters.
 */
export const fromFirstDifference = (value: string, other: string, maxLength: number): string => {
  const context = Math.floor(maxLength / 3)
  let shared = 0
  while (shared < value.length && value[shared] === other[shared]) shared++
  if (shared <= maxLength - context) return value
  return `... ${value.slice(shared - context).replace(/^[\uDC00-\uDFFF]/, '')}`
}

/** Truncates JSON as `show` does, but keeps the first difference from `other` visible. */
export const showDifferingJson = (json: string, other: string): string =>
  truncate(fromFirstDifference(json, other, MAX_SHOWN_LENGTH))

export const showDiffering = (value: string, other: string): string =>
  showDifferingJson(JSON.stringify(value), JSON.stringify(other))

const segment = (key: string): string => {
  if (/^\d+$/.test(key)) return `[${key}]`
  return /^\w+$/.test(key) ? `.${key}` : `[${JSON.stringify(key)}]`
}

/** Formats the path of an error, such as `sent[0].term`. Returns an empty string for the root. */
const path = (context: t.Context): string =>
  context
    .map(({ key }) => (key === '' ? '' : segment(key)))
    .join('')
    .replace(/^\./, '')

/**
 * Returns true if the strings differ by one insertion, deletion, substitution, or adjacent swap
 * (Damerau-Levenshtein distance 1).
 */
const isOneEditAway = (a: string, b: string): boolean => {
  const [short, long] = a.length <= b.length ? [a, b] : [b, a]
  if (long.length - short.length > 1 || a === b) return false
  let start = 0
  while (start < short.length && short[start] === long[start]) start += 1
  const rest = (from: number, text: string) => text.slice(from)
  if (short.length < long.length) return rest(start, short) === rest(start + 1, long)
  const swapped = short[start] === long[start + 1] && short[start + 1] === long[start]
  return (
    rest(start + 1, short) === rest(start + 1, long) ||
    (swapped && rest(start + 2, short) === rest(start + 2, long))
  )
}

/** Returns the name that `wrong` misspells, ignoring case, hyphens, and underscores. */
export const findIntendedName = (wrong: string, names: readonly string[]): string | undefined => {
  const plain = (name: string): string => name.toLowerCase().replace(/[-_ ]/g, '')
  const given = plain(wrong)
  return names.find((name) => plain(name) === given || isOneEditAway(plain(name), given))
}

const suggestion = ({ value: wrong, context }: CodecError): string => {
  const { form } = (context.at(-1)?.type ?? {}) as Partial<Codec<unknown>>
  if (typeof wrong !== 'string' || form?._tag !== 'Name') return ''
  const meant = form.names.find(
    (known) => isOneEditAway(wrong, known) || wrong.toLowerCase() === known.toLowerCase(),
  )
  return meant === undefined || meant === wrong ? '' : `; did you mean ${JSON.stringify(meant)}?`
}

/**
 * Describes the first validation error.
 *
 * @param subject names the root value in the message, such as `the line`
 */
export const explain = (subject: string, errors: t.Errors): string => {
  const [first] = errors
  const last = first?.context.at(-1)
  if (first === undefined || last === undefined) return `${subject} is invalid`
  const at = path(first.context)
  const where = at === '' ? subject : at
  if (first.message !== undefined) return `${where} ${first.message}`
  const expected = last.type.name
  return `${where} is ${show(first.value)}, expected ${expected}${suggestion(first)}`
}

/**
 * Returns the advice to append to an error message, or an empty string if the message already ends
 * in a suggestion.
 */
const advice = (error: CodecError, form: Form): string =>
  match(error.kind)
    .with('UnknownKey', () =>
      form._tag === 'Closed' && form.fields.some(([key]) => key === 'note')
        ? '; correct the key, or move custom data to the top-level "note" field'
        : '; correct or remove the key',
    )
    .with('MissingKey', () => '; add the field')
    .with('ExclusiveKeys', () => '; remove one of them')
    .with('TooManyItems', () => '; shorten the list')
    .with(undefined, () => (suggestion(error) === '' ? '; correct the value' : ''))
    .exhaustive()

/**
 * Validates a parsed JSON value. Returns the value with canonical client IDs, or a message that describes the first error and
 * how to fix it.
 *
 * @param subject names the root value in the message, such as `the line`
 */
export const decodeValue = <A>(
  codec: Codec<A>,
  subject: string,
  given: unknown,
  readInteger?: ReadInteger,
): E.Either<string, A> => {
  if (codec.is(given)) return E.right(given)
  const value = normalize(codec.form, given, readInteger)
  if (codec.is(value)) return E.right(value)
  const result = codec.validate(value, [{ key: '', type: codec }])
  const errors = E.isLeft(result) ? result.left : []
  const [first = { value, context: [] }] = errors
  return E.left(`${explain(subject, errors)}${advice(first, codec.form)}`)
}

/** Like `decodeValue`, but for values that a server reports, whose indexes may have wrapped around. */
export const decodeReported = <A>(codec: Codec<A>, subject: string, value: unknown) =>
  decodeValue(codec, subject, value, signedIndex)
