/** Shortens server names, such as addresses and host names, so that they fit above a lane. */

/** The most characters in a label. A large cluster has narrower lanes. */
const maxLength = (servers: number): number => (servers <= 5 ? 6 : 3)

/** Splits a name into numbers, words and single other characters. */
const tokensOf = (name: string): readonly string[] => name.match(/\d+|\p{L}+|./gsu) ?? []

/** Counts the leading tokens that all names share. Every name keeps at least one token. */
const sharedCount = (names: readonly (readonly string[])[]): number => {
  const [first = []] = names
  return first.findIndex((token, k) =>
    names.some((name) => name[k] !== token || k === name.length - 1),
  )
}

/** Returns ways to shorten all names, starting with those that keep the most. */
const candidatesFor = (names: readonly string[], max: number): readonly (readonly string[])[] => {
  const tokens = names.map(tokensOf)
  const suffix = sharedCount(tokens.map((name) => name.toReversed()))
  const heads = tokens.map((name) => name.slice(0, name.length - suffix))
  const prefix = sharedCount(heads)
  const from = (start: number) => heads.map((name) => name.slice(start).join(''))
  // A shared token before the difference keeps a label recognizable, as in "raft-1".
  const starts = Array.from({ length: max + 1 }, (_, k) => Math.max(0, prefix - max + k))
  const differing = from(prefix).map((name) => Array.from(name))
  return [
    ...starts.map(from),
    differing.map((name) => name.slice(0, max).join('')),
    differing.map((name) => name.slice(-max).join('')),
  ].filter((labels) => labels.every((label) => /^[\p{L}\d]/u.test(label)))
}

/**
 * Returns a function that gives each server a short label that no other server has. Short names stay as
 * they are, and servers are numbered if no short part of their names differs.
 */
export const createLabeler = (servers: readonly string[]): ((server: string) => string) => {
  const max = maxLength(servers.length)
  const fits = (labels: readonly string[]): boolean =>
    new Set(labels).size === servers.length && labels.every(({ length }) => length <= max)
  const labels =
    [servers, ...candidatesFor(servers, max)].find(fits) ?? servers.map((_, k) => `#${k + 1}`)
  return (server) => labels[servers.indexOf(server)] ?? server
}

/** Returns a line such as `10.11 = 192.168.10.11:7000` for each server whose name is shortened. */
export const showLabelKey = (servers: readonly string[]): readonly string[] => {
  const labelOf = createLabeler(servers)
  return servers.flatMap((name) => (labelOf(name) === name ? [] : [`${labelOf(name)} = ${name}`]))
}
