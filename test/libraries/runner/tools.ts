/** How peers are built and run. Whatever fails throws, with what the tool has said. */
import { existsSync, writeFileSync } from 'node:fs'
import { delimiter, join, resolve } from 'node:path'
import process from 'node:process'
import { run } from '../../../scripts/running/Process.ts'
import { PROGRAM, type LibraryCluster } from './Peer.ts'

export const SOURCES = join('test', 'libraries')
export const BUILT = join('build', 'libraries')

/** Gives the standard output. */
export const must = async (command: string, args: readonly string[]): Promise<string> => {
  const { status, stdout, output } = await run(command, args)
  if (status !== 0) throw new Error(`${command} ${args.join(' ')}:\n${output.slice(-4000)}`)
  return stdout
}

/** What a command of our own program says with `--json`, whatever its verdict. */
export const answerOf = async (args: readonly string[]): Promise<unknown> => {
  const { status, stdout, output } = await run(process.execPath, [PROGRAM, ...args, '--json'])
  if (status === 2 || stdout === '') throw new Error(`${args.join(' ')}:\n${output.slice(-2000)}`)
  return JSON.parse(stdout)
}

/** A program with a recorder. @param args those of `env` that run it */
export const recorded =
  (args: (seed: number, steps: number) => readonly string[]): LibraryCluster['log'] =>
  (folder, seed, steps) =>
    must('env', [`RAFT_TRACE=${resolve(folder)}`, ...args(seed, steps)])

/** What gives the whole trace as a text. */
export const printed =
  (trace: (seed: number, steps: number) => Promise<string>): LibraryCluster['log'] =>
  async (folder, seed, steps) => {
    writeFileSync(join(folder, 'run.ndjson'), await trace(seed, steps))
  }

/** Arguments of `env`, for a shell. */
export const commandLine = (args: readonly string[]): string =>
  [
    'env',
    ...args.map((word) =>
      /^[\w=:./-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`,
    ),
  ].join(' ')

/** An adapter that answers with what its recorder writes. */
export const withTrace = (name: string, args: readonly string[]): string =>
  commandLine([`RAFT_TRACE=${join(BUILT, `${name}-asked`)}`, ...args])

/** Gives the program. It is not optimised: that takes longer than all its runs. */
export const cargoBuilt = async (peer: string, program: string): Promise<string> => {
  const folder = join(BUILT, 'cargo')
  await must('cargo', [
    ...['build', '--locked', '--manifest-path', join(SOURCES, peer, 'Cargo.toml')],
    ...['--config=profile.dev.debug=false', '--config=profile.dev.incremental=false'],
    ...['--target-dir', folder],
  ])
  return join(folder, 'debug', program)
}

/** Installs a released version, if it is not yet. Gives the arguments of `env` that run a script of the peer. */
export const python = async (
  peer: string,
  version: string,
  script: string,
): Promise<readonly string[]> => {
  const folder = join(BUILT, `${peer}-${version}`)
  if (!existsSync(join(folder, peer)))
    await must('python3', [
      ...['-m', 'pip', 'install', '--target', folder, '--no-deps', '--require-hashes'],
      ...['-r', join(SOURCES, peer, `${version}.txt`)],
    ])
  const path = [folder, join('integrations', 'recorders', 'python'), join(SOURCES, 'adapter')].join(
    delimiter,
  )
  return [`PYTHONPATH=${path}`, 'python3', '-B', join(SOURCES, peer, script)]
}
