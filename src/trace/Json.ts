/** JSON as others have written it. */
import type { Either } from 'fp-ts/lib/Either.js'
import { left, right } from 'fp-ts/lib/Either.js'
import { show } from './explain.ts'

const QUOTE = 0x22

/** How many keys a text has at most: before the colon of each stands its quote, or a blank. */
const mostKeys = (json: string): number => {
  let keys = 0
  for (let at = json.indexOf(':'); at >= 0; at = json.indexOf(':', at + 1))
    if (json.charCodeAt(at - 1) <= QUOTE) keys++
  return keys
}

/** How many keys all objects of a value have. It may be nested deeper than the stack reaches. */
const keysOf = (value: unknown): number => {
  let keys = 0
  const open = [value]
  while (open.length > 0) {
    const next = open.pop()
    if (typeof next !== 'object' || next === null) continue
    const items: readonly unknown[] = Array.isArray(next) ? next : Object.values(next)
    if (items !== next) keys += items.length
    for (const item of items) if (typeof item === 'object') open.push(item)
  }
  return keys
}

/** The place of the quote that closes the one at `from`. */
const endOfString = (json: string, from: number): number => {
  let at = from + 1
  for (; json[at] !== '"'; at++) if (json[at] === '\\') at++
  return at
}

/** The place of the bracket that closes a list of a text that is JSON, from a place between its items. */
export const endOfList = (json: string, from: number): number => {
  let at = from
  for (let depth = 1; depth > 0; at++)
    if (json[at] === '[') depth++
    else if (json[at] === ']') depth--
    else if (json[at] === '"') at = endOfString(json, at)
  return at - 1
}

/** The first key that an object of a text has twice. */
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

/** As JSON.parse takes it; undefined for what is none. */
export const jsonValue = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

/**
 * A value, or what is wrong with its text.
 *
 * Of two values under one key JSON.parse takes the last, and says nothing: here they are refused. They
 * are only looked for where the text may have more keys than the value, since that costs time.
 */
export const parseJson = (text: string, expected = 'one JSON object'): Either<string, unknown> => {
  const value = jsonValue(text)
  if (value === undefined) return left(`broken JSON: ${show(text)}, expected ${expected}`)
  const repeated = mostKeys(text) > keysOf(value) ? repeatedKey(text) : undefined
  return repeated === undefined
    ? right(value)
    : left(`an object has the key ${show(repeated)} twice, expected each key once`)
}
