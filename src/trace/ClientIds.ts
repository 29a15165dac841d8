/** Client IDs, which are opaque: an integer of any size, or a string. */
import { decimalOf, isLargeInteger } from './LargeNumbers.ts'

/**
 * A client ID after reading. An integer and the string of its digits are the same ID. It is a number
 * if it can be a log index, as the IDs of the specification are, and a string otherwise.
 */
export type ClientId = number | string

/** Returns the one form of a logged client ID, or the value itself if it is not an ID. */
export const canonicalClientId = (logged: unknown, maxIndex: number): unknown => {
  if (isLargeInteger(logged)) return decimalOf(logged.rawJSON)
  if (typeof logged === 'string')
    return /^(0|[1-9]\d*)$/.test(logged) && Number(logged) <= maxIndex ? Number(logged) : logged
  if (typeof logged !== 'number' || !Number.isInteger(logged)) return logged
  return logged >= 0 && logged <= maxIndex ? logged : decimalOf(String(logged))
}
