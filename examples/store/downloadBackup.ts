/** The client side of `GET /backup`. */
import http, { type IncomingMessage } from 'node:http'
import https from 'node:https'
import { text } from 'node:stream/consumers'
import * as E from 'fp-ts/lib/Either.js'
import { saveBackup } from 'raft-conformance/node'
import type { readConfig } from './Config.ts'

/** Servers that disagree about the leader can redirect to each other. */
const MAX_REDIRECTS = 5
/** Ends a download from a server that has gone silent. */
const IDLE_TIMEOUT_MS = 60_000

const get = (url: string, tls: https.RequestOptions | null): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    const request = (tls === null ? http : https).get(url, { ...tls, agent: false }, resolve)
    request.setTimeout(IDLE_TIMEOUT_MS, () => request.destroy(new Error('the server is silent')))
    request.on('error', reject)
  })

/** Saves a backup from the leader, which it finds by asking the server that a configuration describes. */
export const downloadBackup = async (
  { httpAddress: { host, port }, tls }: ReturnType<typeof readConfig>,
  file: string,
): Promise<void> => {
  let url = `${tls === null ? 'http' : 'https'}://${host.includes(':') ? `[${host}]` : host}:${port}/backup`
  try {
    for (let redirects = 0; ; redirects++) {
      const response = await get(url, tls)
      if (response.statusCode === 200) {
        await saveBackup(file, response)
        return
      }
      const [{ location }, body] = [response.headers, await text(response)]
      if (location === undefined || redirects === MAX_REDIRECTS) throw new Error(body.trim())
      url = location
    }
  } catch (cause) {
    throw new Error(`could not save a backup from ${url}: ${E.toError(cause).message}`, { cause })
  }
}
