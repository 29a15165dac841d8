/** What the peers in Go have in common. */
import { cpSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import process from 'node:process'
import { PROGRAM } from './Peer.ts'
import { must } from './tools.ts'

/** Copies a module, and has `init` put a recorder into it, as a user would. Gives the folder. */
export const withRecorder = async (
  module: string,
  name: string,
  ...flags: readonly string[]
): Promise<string> => {
  const folder = resolve('build', 'libraries', name)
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
  const how = what === 'tests' ? ['test', '-c', '-vet=off'] : ['build']
  await must('go', ['-C', join(folder, source), ...how, '-ldflags=-s', '-o', program])
  return program
}
