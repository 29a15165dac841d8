/** Reads a file that several servers share as if each of them had its own. */
import * as E from 'fp-ts/lib/Either.js'
import { ETCD_NOTE } from '../../trace/etcd/Header.ts'
import type { RunFile, RunFiles } from './PerServerRun.ts'
import { openSource, type TraceSource } from './TraceSources.ts'

/**
 * Returns a function that finds a string field of a line without parsing the line. It finds the field only
 * if no nested object or escape precedes it, so that it cannot be part of another field.
 */
export const leadingField = (name: string): ((text: string) => string | undefined) => {
  const pattern = new RegExp(String.raw`^\{(?:[^{\\]*,)?\s?"${name}":\s?"([^"\\]*)"`)
  return (text) => pattern.exec(text)?.[1]
}

const leadingServer = leadingField('server')

/** Translates an etcd log once for all servers. The translation needs the whole log in memory. */
const translated = async (source: TraceSource): Promise<TraceSource> => {
  const opened = await openSource(source)
  return E.isLeft(opened) ? source : { ...source, decoded: opened.right }
}

/**
 * Returns a run with one file per server, whose lines keep their numbers. Each server reads the shared file
 * at its own position, so memory does not depend on how far apart the servers' lines are.
 */
export const splitByServer = async (run: RunFiles): Promise<RunFiles> => {
  const { header, files } = run
  const [{ source: given }] = files
  const shared = header.note === ETCD_NOTE ? await translated(given) : given
  const [first, ...others] = header.servers.map((server): RunFile => {
    const skips = (text: string): boolean => (leadingServer(text) ?? server) !== server
    return { server, source: { ...shared, server, skips } }
  })
  return {
    ...run,
    header: { ...header, order: 'per-server' },
    files: first === undefined ? files : [first, ...others],
  }
}
