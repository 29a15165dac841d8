/** Spells equal JSON values alike, so that the first difference of two texts is a difference of their values. */
import * as E from 'fp-ts/lib/Either.js'
import { isObject } from './Codec.ts'
import { parseJson } from './Json.ts'

const sorting = (_key: string, value: unknown): unknown =>
  isObject(value)
    ? Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)))
    : value

/** Returns JSON with the keys of each object in sorted order. Returns any other text unchanged. */
export const withSortedKeys = (json: string): string =>
  E.match(
    () => json,
    (value) => JSON.stringify(value, sorting),
  )(parseJson(json))
