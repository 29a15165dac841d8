/** The file that says what a server is: docs/Hosting.md has an example. */
import { readFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import * as t from 'io-ts'
import { isLoopback } from './host/Wire.ts'

const upTo = (most: number, least = 1) => {
  const is = (n: unknown): n is number =>
    Number.isInteger(n) && Number(n) >= least && Number(n) <= most
  const validate: t.Validate<unknown, number> = (n, at) => (is(n) ? t.success(n) : t.failure(n, at))
  return new t.Type(`a whole number from ${least} to ${most}`, is, validate, t.identity)
}

const Place = t.type({ host: t.string, port: upTo(65_535), clientPort: upTo(65_535) })

const fields = {
  id: t.string,
  folder: t.string,
  /** All, also those that are to vote later. */
  servers: t.record(t.string, Place),
  /** Those that the cluster was founded with. */
  voters: t.array(t.string),
  electionTimeout: upTo(3_600_000),
  batchInterval: upTo(1000, 0),
  snapshotEvery: upTo(1_000_000),
  /** Files, or null for none. */
  tls: t.union([t.type({ ca: t.string, cert: t.string, key: t.string }), t.null]),
}
const Config = t.type(fields, 'an object')
export type Config = t.TypeOf<typeof Config>

const decoded = (json: unknown): Config => {
  const config = Config.decode(json)
  if (config._tag === 'Right') return config.right
  const way = config.left[0]?.context ?? []
  const keys = way.map(({ key }) => key).filter((key) => /\D/.test(key))
  throw new Error(`${keys.join('.') || 'the file'} is to be ${way.at(-1)?.type.name ?? ''}`)
}

const checked = (config: Config): Config => {
  const { id, servers, voters, tls } = config
  const stranger = [id, ...voters].find((one) => !Object.hasOwn(servers, one))
  if (stranger !== undefined) throw new Error(`${stranger} is not among "servers"; add it there`)
  if (voters.length === 0 || new Set(voters).size < voters.length)
    throw new Error('"voters" is to name at least one server, and none twice')
  if (!/^[a-z\d.-]+$/i.test(id)) throw new Error('"id" is to be of letters, digits, . and -')
  const open = Object.values(servers).find(({ host }) => !isLoopback(host))
  if (open !== undefined && tls === null)
    throw new Error(
      `"${open.host}" is not a loopback address, so TLS is needed; give "tls" with "ca", "cert" and "key", or use 127.0.0.1`,
    )
  return config
}

/**
 * Paths in the file count from its folder.
 *
 * @returns under `tls` what those files hold
 * @throws Error that names the file and what is wrong; so for an address beyond loopback without TLS
 */
export const readConfig = (file: string): Config => {
  const at = (path: string): string => resolve(dirname(file), path)
  const read = (path: string): string => readFileSync(at(path), 'utf8')
  try {
    const { folder, tls, ...rest } = checked(decoded(JSON.parse(readFileSync(file, 'utf8'))))
    const texts = tls && { ca: read(tls.ca), cert: read(tls.cert), key: read(tls.key) }
    return { ...rest, folder: at(folder), tls: texts }
  } catch (error) {
    throw new Error(`${file}: ${(error as Error).message}`, { cause: error })
  }
}
