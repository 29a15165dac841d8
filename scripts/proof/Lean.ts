/** Finds or installs the version of Lean that the proof needs. */
import { existsSync, readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { type Either, left, right } from 'fp-ts/lib/Either.js'
import { cachePath } from '../running/Cache.ts'
import { type ProcessResult, run } from '../running/Process.ts'

export const PROOF_DIRECTORY = join('spec', 'proof')

/** Runs Lean's build tool in a Lake project. */
export type Lake = (directory: string, args: readonly string[]) => Promise<ProcessResult>

const lakeOn =
  (path: string): Lake =>
  (directory, args) =>
    run('env', [`PATH=${path}`, 'sh', '-c', 'cd "$0" && exec lake "$@"', directory, ...args])

/**
 * Returns a `lake` of the version in `lean-toolchain`. Prefers the one on the PATH, and otherwise
 * installs one in the user's cache directory with micromamba. Returns instructions if that fails.
 */
export const findLake = async (): Promise<Either<string, Lake>> => {
  const toolchain = readFileSync(join(PROOF_DIRECTORY, 'lean-toolchain'), 'utf8').trim()
  const version = toolchain.replace(/.*:v/, '')
  const hasVersion = async (lake: Lake): Promise<boolean> =>
    (await lake(PROOF_DIRECTORY, ['--version'])).stdout.includes(`Lean version ${version})`)

  const { PATH: path = '' } = process.env
  if (await hasVersion(lakeOn(path))) return right(lakeOn(path))

  const prefix = cachePath(`lean-${version}`)
  const installed = lakeOn(`${join(prefix, 'bin')}${delimiter}${path}`)
  if (existsSync(prefix) && (await hasVersion(installed))) return right(installed)

  process.stderr.write(`installing Lean ${version} in ${prefix} ...\n`)
  const create = ['create', '-y', '-q', '-p', prefix, '-c', 'conda-forge', `lean4=${version}`]
  const { output } = await run('env', ['micromamba', ...create])
  return (await hasVersion(installed))
    ? right(installed)
    : left(
        `${output}The proof needs Lean ${version}, and micromamba could not install it. Install elan (https://github.com/leanprover/elan), and run: elan toolchain install ${toolchain}`,
      )
}
