/**
 * An immutable map from server IDs. The monitor keeps several for each term, and a `Map` takes
 * about 200 bytes even if it is empty.
 */
export type ByServer<V> =
  { readonly id: string; readonly value: V; readonly rest: ByServer<V> } | undefined

export const valueFor = <V>(map: ByServer<V>, id: string): V | undefined => {
  let entry = map
  while (entry !== undefined && entry.id !== id) entry = entry.rest
  return entry?.value
}

export const withValue = <V>(map: ByServer<V>, id: string, value: V): ByServer<V> =>
  map === undefined || map.id === id
    ? { id, value, rest: map?.rest }
    : { id: map.id, value: map.value, rest: withValue(map.rest, id, value) }

/** Yields the entries in the order in which their IDs were first added. */
export function* entriesOf<V>(map: ByServer<V>): Iterable<readonly [string, V]> {
  for (let entry = map; entry !== undefined; entry = entry.rest) yield [entry.id, entry.value]
}
