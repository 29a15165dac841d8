/** Formats numbers and text for reports. The output does not depend on the locale. */

/** Formats an integer with thousands separators, as in `1,234,567`. */
export const count = (n: number): string => n.toFixed(0).replace(/\B(?=(?:\d{3})+$)/g, ',')

/**
 * Formats a count with its noun, as in `1 state` or `2 states`. Pass `nouns` for an irregular
 * plural: `plural(n, 'entry', 'entries')`.
 */
export const plural = (n: number, noun: string, nouns = `${noun}s`): string =>
  `${count(n)} ${n === 1 ? noun : nouns}`

/** Formats a duration, as in `850 ms`, `12.3 s`, or `2 min 05 s`. */
export const duration = (milliseconds: number): string => {
  if (milliseconds < 999.5) return `${milliseconds.toFixed(0)} ms`
  if (milliseconds < 59_950) return `${(milliseconds / 1000).toFixed(1)} s`
  const seconds = Math.round(milliseconds / 1000)
  return `${count(Math.floor(seconds / 60))} min ${String(seconds % 60).padStart(2, '0')} s`
}

/** Formats a number of bytes in decimal megabytes (1,000,000 bytes), as in `123 MB`. */
export const megabytes = (bytes: number): string => `${count(Math.round(bytes / 1_000_000))} MB`

/**
 * Formats a ratio as a percentage such as `99.9%`, or returns `-` if `total` is 0. Rounds down so
 * that only a complete ratio shows as 100.
 */
export const percent = (part: number, total: number): string =>
  total === 0 ? '-' : `${(Math.floor((1000 * part) / total) / 10).toFixed(1)}%`

/**
 * Shortens a string to at most `max` characters, ending it with an ellipsis if it is too long. Never
 * splits a surrogate pair.
 */
export const abbreviate = (text: string, max: number): string =>
  text.length > max ? `${text.slice(0, max - 4).replace(/[\uD800-\uDBFF]$/, '')} ...` : text

/** Wraps text into lines of at most `width` characters. */
export const wrapText = (text: string, width: number): readonly string[] => {
  const lines: string[] = []
  for (const word of text.trim().split(/\s+/)) {
    const last = lines.at(-1)
    if (last === undefined || last.length + 1 + word.length > width) lines.push(word)
    else lines[lines.length - 1] = `${last} ${word}`
  }
  return lines
}
