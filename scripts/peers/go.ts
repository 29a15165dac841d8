/** What the peers in Go have in common. */
import { cpSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import process from 'node:process'
import { run } from '../running/Process.ts'
import { PROGRAM, type Cluster } from './Peer.ts'

const must = async (command: string, args: readonly string[]): Promise<void> => {
  const { status, output } = await run(command, args)
  if (status !== 0) throw new Error(`${command} ${args.join(' ')}:\n${output}`)
}

/** Copies a module, and has `init` put a recorder into it, as a user would. Gives the folder. */
export const withRecorder = async (
  module: string,
  name: string,
  ...flags: readonly string[]
): Promise<string> => {
  const folder = resolve('build', 'peers', name)
  rmSync(folder, { recursive: true, force: true })
  cpSync(module, folder, { recursive: true })
  await must(process.execPath, [PROGRAM, 'init', ...flags, folder])
  return folder
}

/** Compiles a package of a module, or its tests. Gives the program. */
export const compiled = async (
  folder: string,
  what: 'program' | 'tests',
  source: string,
): Promise<string> => {
  const program = join(folder, source, what)
  const how = what === 'tests' ? ['test', '-c'] : ['build']
  await must('go', ['-C', join(folder, source), ...how, '-o', program])
  return program
}

/** A program that records each run in a folder beside it. Its recorder accepts the known differences. */
export const recording = (name: string, program: string, args: Cluster['args']): Cluster => {
  const logs = (seed: number): string => join(program, '..', 'traces', String(seed))
  return {
    name,
    command: 'env',
    args: (seed, steps) => [`RAFT_TRACE=${logs(seed)}`, program, ...args(seed, steps)],
    logs,
    differs: [],
  }
}
