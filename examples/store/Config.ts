/**
 * Reads and validates a server's configuration file. See examples/store/README.md for an
 * example.
 */
import { readFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { addressOf, isLoopback, type TcpAddress } from 'raft-conformance/node'

const integerIn = (min: number, max: number) => {
  const is = (n: unknown): n is number =>
    Number.isInteger(n) && Number(n) >= min && Number(n) <= max
  const validate: t.Validate<unknown, number> = (n, at) => (is(n) ? t.success(n) : t.failure(n, at))
  return new t.Type(`an integer from ${min} to ${max}`, is, validate, t.identity)
}

const fields = {
  /** The server's id, in the form NAME@HOST:PORT. Peers connect to PORT, and clients to PORT + 1. */
  id: t.string,
  /** The name of the cluster. Only `init` and `restore` use it. */
  cluster: t.string,
  /** The voters with which the cluster was created, even if this server joins later. `start` ignores them. */
  initialVoters: t.readonlyArray(t.string, 'a list of server ids'),
  /** The data directory, which holds the journal. */
  directory: t.string,
  /** The minimum election timeout. */
  electionTimeoutMs: integerIn(10, 3_600_000),
  /** The number of entries that the server applies between snapshots. */
  snapshotEvery: integerIn(1, 1_000_000),
  /** The paths of the PEM files for mutual TLS, or null to disable TLS. */
  tls: t.union([t.type({ ca: t.string, cert: t.string, key: t.string }), t.null]),
}
const Config = t.type(fields, 'an object')
export type Config = t.TypeOf<typeof Config>

/** Returns the address of a server's HTTP API, or undefined if the id has no such address. */
export const httpAddressOf = (id: string): TcpAddress | undefined => {
  const address = addressOf(id)
  return address && address.port < 65_535 ? { ...address, port: address.port + 1 } : undefined
}

const decodeConfig = (json: unknown): Config => {
  const config = Config.decode(json)
  if (E.isRight(config)) return config.right
  const context = config.left[0]?.context ?? []
  const keys = context.map(({ key }) => key).filter((key) => /\D/.test(key))
  throw new Error(
    `${keys.join('.') || 'the configuration'} must be ${context.at(-1)?.type.name ?? ''}`,
  )
}

const requireAddress = ({ tls }: Config, id: string): TcpAddress => {
  const address = httpAddressOf(id)
  if (address === undefined)
    throw new Error(
      `"${id}" is not a server id; expected NAME@HOST:PORT with a port below 65535, such as s1@127.0.0.1:7410`,
    )
  if (tls === null && !isLoopback(address.host))
    throw new Error(
      `"${address.host}" is not a loopback address, so TLS is required; set "ca", "cert" and "key" under "tls", or use 127.0.0.1`,
    )
  return address
}

/**
 * Reads a configuration file. Relative paths in the file are resolved against its directory.
 *
 * @returns the configuration and the server's HTTP address. The paths under `tls` are replaced by
 *   the contents of those files.
 * @throws Error naming the file if it is unreadable or invalid, or if it lists a non-loopback
 *   address without TLS
 */
export const readConfig = (file: string): Config & { readonly httpAddress: TcpAddress } => {
  const at = (path: string): string => resolve(dirname(file), path)
  const read = (path: string): string => readFileSync(at(path), 'utf8')
  try {
    const config = decodeConfig(JSON.parse(readFileSync(file, 'utf8')))
    const { id, initialVoters, directory, tls } = config
    const httpAddress = requireAddress(config, id)
    for (const voter of initialVoters) requireAddress(config, voter)
    if (initialVoters.length === 0 || new Set(initialVoters).size < initialVoters.length)
      throw new Error('initialVoters must list at least one server, without duplicates')
    const pem = tls && { ca: read(tls.ca), cert: read(tls.cert), key: read(tls.key) }
    return { ...config, httpAddress, directory: at(directory), tls: pem }
  } catch (error) {
    throw new Error(`${file}: ${E.toError(error).message.replace(/\s+/g, ' ')}`, { cause: error })
  }
}
