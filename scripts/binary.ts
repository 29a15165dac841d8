/**
 * `npm run build -- --binary`: builds raft-conformance as a single executable in `build/binary`,
 * for machines without Node. The executable embeds the Node binary that runs this script, so it
 * works only on the same platform.
 *
 * https://nodejs.org/docs/latest-v26.x/api/single-executable-applications.html
 */
import { spawnSync } from 'node:child_process'
import {
  copyFileSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { build, type Metafile } from 'esbuild'
import { licensesIn } from './build/Licenses.ts'
import { printLine, reportError } from './running/CommandLine.ts'

const PROGRAM = `raft-conformance${process.platform === 'win32' ? '.exe' : ''}`

/** The package files that the program reads at run time. They are embedded in the executable. */
const EMBEDDED = [
  'spec',
  'integrations/starter',
  'integrations/recorders',
  'integrations/adapters',
  'integrations/lab',
  'traces/vectors/v1',
  'build/grammar',
  'node_modules/web-tree-sitter/web-tree-sitter.wasm',
]

/**
 * Bundles the program into one CommonJS script, as Node requires for a single executable. Replaces
 * the modules that expect the package's files to be on disk.
 */
const bundle = async (outfile: string): Promise<Metafile> => {
  const { metafile } = await build({
    entryPoints: ['build/scripts/binary/main.js'],
    outfile,
    bundle: true,
    metafile: true,
    platform: 'node',
    format: 'cjs',
    logLevel: 'warning',
    alias: {
      'node:fs/promises': './build/scripts/binary/OwnFiles.js',
      tinypool: './build/scripts/binary/OneThread.js',
    },
    define: { 'import.meta.url': 'moduleUrl', 'import.meta.resolve': 'packageUrl' },
    banner: {
      js: `const below = (path) => require('node:url').pathToFileURL(process.execPath + '/' + path).href
const moduleUrl = below('build/src/cli/io/nodeIo.js')
const packageUrl = (name) => below('node_modules/' + name)`,
    },
  })
  return metafile
}

const filesOf = (path: string): readonly string[] =>
  statSync(path).isFile()
    ? [path]
    : readdirSync(path, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => join(parentPath, name).replaceAll('\\', '/'))
        .toSorted()

const run = (command: string, ...args: readonly string[]): void => {
  const { status, error, stderr } = spawnSync(command, args, { encoding: 'utf8' })
  if (status !== 0) throw error ?? new Error(`${command} ${args.join(' ')} failed: ${stderr}`)
}

/** Returns Node's license from its standard or Debian location, or else a link to the license. */
const nodeLicense = (): string => {
  const prefix = join(process.execPath, '..', '..')
  const file = ['LICENSE', 'share/doc/nodejs/LICENSE']
    .map((name) => join(prefix, name))
    .find((name) => existsSync(name))
  const url = `https://github.com/nodejs/node/blob/${process.version}/LICENSE`
  return `Node.js\n\n${file === undefined ? url : readFileSync(file, 'utf8')}`
}

/** Replaces a directory with the executable and its licenses. Returns the executable's path. */
export const buildExecutable = async (directory: string): Promise<string> => {
  const program = `${directory}/${PROGRAM}`
  const script = `${directory}/program.cjs`
  const settingsFile = `${directory}/settings.json`
  rmSync(directory, { recursive: true, force: true })
  const metafile = await bundle(script)
  const files = EMBEDDED.flatMap(filesOf).filter((file) => !file.startsWith('spec/proof/'))
  const embedded = Object.fromEntries(files.map((file) => [file, file] as const))
  const assets = { 'program.cjs': script, ...embedded }
  const settings = { main: script, output: program, disableExperimentalSEAWarning: true, assets }
  writeFileSync(settingsFile, JSON.stringify(settings))
  run(process.execPath, '--build-sea', settingsFile)
  if (process.platform === 'darwin') run('codesign', '--sign', '-', program)
  writeFileSync(
    `${directory}/THIRD-PARTY-LICENSES`,
    [nodeLicense(), ...licensesIn(metafile, 'build/grammar')].join('\n\n\n'),
  )
  copyFileSync('LICENSE', `${directory}/LICENSE`)
  for (const file of [script, settingsFile]) rmSync(file)
  return program
}

/** Builds the executable. Returns the exit code: 0 on success and 2 on failure. */
export const main = async (): Promise<number> => {
  try {
    const program = await buildExecutable('build/binary')
    printLine(`${program}: ${String(Math.round(statSync(program).size / 1e6))} MB`)
    return 0
  } catch (error) {
    return reportError(error)
  }
}
