/** Reads a file that several servers share as if each of them had its own. */
import type { RunFile, RunFiles } from './PerServerRun.ts'

/**
 * Returns a function that finds a string field of a line without parsing the line. It finds the field only
 * if no nested object or escape precedes it, so that it cannot be part of another field.
 */
export const leadingField = (name: string): ((text: string) => string | undefined) => {
  const pattern = new RegExp(String.raw`^\{(?:[^{\\]*,)?\s?"${name}":\s?"([^"\\]*)"`)
  return (text) => pattern.exec(text)?.[1]
}

const leadingServer = leadingField('server')

/**
 * Returns a run with one file per server, whose lines keep their numbers. Each server reads the shared file
 * at its own position, so memory does not depend on how far apart the servers' lines are.
 */
export const splitByServer = (run: RunFiles): RunFiles => {
  const { header, files } = run
  const [{ source: shared }] = files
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
