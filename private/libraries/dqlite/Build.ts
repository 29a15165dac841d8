/** Downloads canonical/raft, and compiles the adapter and the reproducers. Needs Debian or Ubuntu. */
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { type ProcessResult, run, runOrThrow } from '../../../scripts/running/Process.ts'
import { BUILD_ROOT, emptyDirectory } from '../../../test/integrations/recorders/suites/Tools.ts'
import { SOURCES } from '../runner/Tools.ts'

export const REPOSITORY = 'https://github.com/canonical/raft'
export const VERSION = '0.15.0'
const COMMIT = '17ce02fa378f650fc6a02d21355c37e684da1167'
const PACKAGE = `libraft-dev:amd64=${VERSION}-1`
const PACKAGE_SHA256 = 'd0883ccee61281e1f406dcef1a6a296d6bd80f81abd725d24c704d7950ed4fcc'

const HERE = resolve(SOURCES, 'dqlite')
const SKELETON = resolve('integrations/adapters/c')
const RECORDER = resolve('integrations/recorders/c')
const OUTPUT = resolve(BUILD_ROOT, 'dqlite')

/** The GNU dialect also declares the POSIX functions. */
const STANDARD = '-std=gnu23'

const cFilesIn = (directory: string, excluded = /^$/): readonly string[] =>
  readdirSync(directory)
    .filter((file) => file.endsWith('.c') && !excluded.test(file))
    .map((file) => join(directory, file))

/**
 * Downloads and unpacks Debian's package, unless it is already there. Returns the compiler arguments
 * that use its static library. Throws if the download fails or has another checksum.
 */
const unpack = async (): Promise<readonly string[]> => {
  const directory = join(OUTPUT, 'raft')
  if (!existsSync(join(directory, 'usr'))) {
    await runOrThrow('env', ['-C', emptyDirectory(directory), 'apt-get', 'download', PACKAGE])
    const file = join(directory, ...readdirSync(directory))
    const actual = createHash('sha256').update(readFileSync(file)).digest('hex')
    if (actual !== PACKAGE_SHA256)
      throw new Error(`${file}: the SHA-256 checksum is ${actual}, expected ${PACKAGE_SHA256}`)
    await runOrThrow('dpkg-deb', ['--extract', file, directory])
  }
  const libraries = join(directory, 'usr', 'lib')
  const archive = join(libraries, ...readdirSync(libraries), 'libraft.a')
  return [`-I${join(directory, 'usr', 'include')}`, archive]
}

/**
 * Checks out the release and applies the patch, if any. Returns the compiler arguments that build it
 * without the libuv backend. Assertions are off, as in Debian's package.
 */
const checkOut = async (patch?: string): Promise<readonly string[]> => {
  const directory = join(OUTPUT, 'source')
  if (!existsSync(directory))
    await runOrThrow('git', ['clone', '--depth=1', `--branch=v${VERSION}`, REPOSITORY, directory])
  await runOrThrow('git', ['-C', directory, 'reset', '--hard', COMMIT])
  if (patch !== undefined)
    await runOrThrow('git', ['-C', directory, 'apply', '--unidiff-zero', patch])
  const files = cFilesIn(join(directory, 'src'), /^(uv|compress|syscall|fixture)/)
  return ['-DNDEBUG', '-D_GNU_SOURCE', `-I${join(directory, 'include')}`, ...files]
}

const isAvailable = async (aptName: string): Promise<boolean> =>
  (await run('apt-cache', ['show', aptName])).stdout !== ''

/** Returns the compiler arguments for Debian 12's package, or for its source on other systems. */
const release = async (): Promise<readonly string[]> => {
  // A fresh container has no package lists.
  if (!(await isAvailable('libraft-dev'))) await runOrThrow('apt-get', ['update', '-qq'])
  return (await isAvailable(PACKAGE)) ? unpack() : checkOut()
}

/** Compiles the adapter and returns its path. */
export const buildAdapter = async (): Promise<string> => {
  const program = join(OUTPUT, 'adapter')
  const version = `-DLIBRARY_VERSION="${VERSION}"`
  const flags = [STANDARD, '-pthread', version, `-I${SKELETON}`, `-I${RECORDER}`]
  const sources = [...cFilesIn(HERE), join(SKELETON, 'protocol.c')]
  await runOrThrow('cc', ['-o', program, ...flags, ...sources, ...(await release())])
  return program
}

/** Returns a function that runs `reproducers/NAME.c`, with or without `reproducers/NAME.patch`. */
export const reproducer =
  (name: string) =>
  async (isFixed: boolean): Promise<ProcessResult> => {
    const [program, source] = [join(OUTPUT, name), join(HERE, 'reproducers', name)]
    const library = await (isFixed ? checkOut(`${source}.patch`) : release())
    await runOrThrow('cc', [STANDARD, '-o', program, `${source}.c`, ...library])
    return run(program, [])
  }
