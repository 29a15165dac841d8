/**
 * Gives a fault run a large state. A trace repeats a command in every message that carries it, so
 * the servers under test expand one short command into a megabyte of values.
 */
import { sendWithRetry } from '../cluster/Client.ts'
import type { StoreCluster } from '../cluster/Cluster.ts'
import { store, type StoreWrite } from '../Store.ts'

const FILL_KEY = 'fill'
const VALUES_PER_MEGABYTE = 100

const writesOf = (megabyte: number): readonly StoreWrite[] =>
  Array.from({ length: VALUES_PER_MEGABYTE }, (_, k) => {
    const key = `${FILL_KEY}-${megabyte}-${k}`
    return ['set', key, key.padEnd(1e6 / VALUES_PER_MEGABYTE, key)]
  })

/** The store, except that writing a number to FILL_KEY also writes the megabyte with that number. */
export const fillableStore: typeof store = {
  ...store,
  apply: (state, writes) => {
    const filler = writes.flatMap(([, key, n]) => (key === FILL_KEY ? writesOf(Number(n)) : []))
    return store.apply(store.apply(state, filler).state, writes)
  },
}

/** Writes `megabytes` of values to a cluster that runs `fillableStore`. */
export const fill = async (cluster: StoreCluster, megabytes: number): Promise<void> => {
  for (let n = 0; n < megabytes; n++)
    await sendWithRetry(cluster, ['PUT', `/keys/${FILL_KEY}`, String(n)])
}

/** Reads every value that `fill` wrote, and throws if one is missing or has changed. */
export const verifyFiller = async (cluster: StoreCluster, megabytes: number): Promise<void> => {
  const verify = async ([, key, value]: StoreWrite): Promise<void> => {
    const { body } = await sendWithRetry(cluster, ['GET', `/keys/${key}`])
    if (body !== JSON.stringify(value)) throw new Error(`the value of ${key} was lost`)
  }
  for (let n = 0; n < megabytes; n++) await Promise.all(writesOf(n).map(verify))
}
