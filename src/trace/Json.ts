/** Parses untrusted JSON without rounding integers, and rejects duplicate keys. */
import * as E from 'fp-ts/lib/Either.js'
import { show } from './explain.ts'
import { syntaxErrorAt } from './JsonSyntax.ts'
import { mayBeRounded, parseExactly } from './LargeNumbers.ts'

const QUOTE = 0x22

/**
 * Returns an upper bound on the number of object keys in a JSON document, by counting the colons
 * that follow a quote or whitespace.
 */
const maxKeyCount = (json: string): number => {
  let keys = 0
  for (let at = json.indexOf(':'); at >= 0; at = json.indexOf(':', at + 1))
    if (json.charCodeAt(at - 1) <= QUOTE) keys++
  return keys
}

/**
 * Counts the keys of all objects in a value, and looks for a number that may be rounded. Iterates so
 * that deep nesting cannot overflow the stack.
 */
const survey = (value: unknown) => {
  let keys = 0
  let isRounded = mayBeRounded(value)
  const open = [value]
  while (open.length > 0) {
    const next = open.pop()
    if (Array.isArray(next)) {
      for (const item of next)
        if (typeof item === 'object') open.push(item)
        else isRounded ||= mayBeRounded(item)
    } else if (typeof next === 'object')
      for (const key in next) {
        keys++
        const item: unknown = next[key as keyof object]
        if (typeof item === 'object') open.push(item)
        else isRounded ||= mayBeRounded(item)
      }
  }
  return { keys, isRounded }
}

/** Returns the index of the closing quote of the string that opens at `from`. */
const endOfString = (json: string, from: number): number => {
  let at = from + 1
  for (; json[at] !== '"'; at++) if (json[at] === '\\') at++
  return at
}

/**
 * Returns the index of an array's closing bracket. `json` must be valid, and `from` must be inside
 * the array but not inside one of its items.
 */
export const endOfArray = (json: string, from: number): number => {
  let at = from
  for (let depth = 1; depth > 0; at++)
    if (json[at] === '[') depth++
    else if (json[at] === ']') depth--
    else if (json[at] === '"') at = endOfString(json, at)
  return at - 1
}

/**
 * Returns the first key that occurs twice in one object of valid JSON, or undefined if none does.
 */
const repeatedKey = (json: string): unknown => {
  const objects: Set<unknown>[] = []
  let text = ''
  for (let at = 0; at < json.length; at++)
    if (json[at] === '{') objects.push(new Set())
    else if (json[at] === '}') objects.pop()
    else if (json[at] === '"') {
      const start = at
      at = endOfString(json, at)
      text = json.slice(start, at + 1)
    } else if (json[at] === ':') {
      const key: unknown = JSON.parse(text)
      const keys = objects.at(-1)
      if (keys?.has(key) === true) return key
      keys?.add(key)
    }
  return undefined
}

/** Returns the result of JSON.parse, or undefined if the string is not valid JSON. */
export const jsonValue = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

/** The number of characters that a message shows before a syntax error. */
const CONTEXT_LENGTH = 20

/** Names a character by its code point unless it is visible ASCII, because it may look like a space. */
const showCharacter = (code: number): string =>
  code > 0x20 && code < 0x7f
    ? show(String.fromCodePoint(code))
    : `U+${code.toString(16).toUpperCase().padStart(4, '0')}`

const describeSyntaxError = (text: string): string => {
  const at = syntaxErrorAt(text)
  const code = text.codePointAt(at)
  const excerpt = at > CONTEXT_LENGTH ? `...${text.slice(at - CONTEXT_LENGTH)}` : text
  const found = code === undefined ? 'end' : showCharacter(code)
  return `invalid JSON: ${show(excerpt)} has an unexpected ${found} at column ${at + 1}`
}

/** A reviver overflows the stack on deeply nested input. No codec accepts such a value, so it may stay rounded. */
const exactValue = (text: string, rounded: unknown): unknown =>
  E.getOrElseW(() => rounded)(E.tryCatch(() => parseExactly(text), String))

/**
 * Parses JSON. A number from 2^53 on keeps its digits, by a second pass that only such a text needs.
 * Returns an error message for invalid syntax or a duplicate key, for which JSON.parse
 * would silently keep the last value. The search for duplicates is slow, so it runs only if `text`
 * may have more keys than the parsed value.
 *
 * @param expected describes the expected input in the message for invalid syntax
 */
export const parseJson = (
  text: string,
  expected = 'one JSON object',
): E.Either<string, unknown> => {
  const value = jsonValue(text)
  if (value === undefined) return E.left(`${describeSyntaxError(text)}, expected ${expected}`)
  const { keys, isRounded } = survey(value)
  const repeated = maxKeyCount(text) > keys ? repeatedKey(text) : undefined
  if (repeated !== undefined)
    return E.left(`an object has the key ${show(repeated)} twice, expected unique keys`)
  return E.right(isRounded ? exactValue(text, value) : value)
}
