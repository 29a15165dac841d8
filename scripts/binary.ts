/**
 * `npm run build -- --binary`: raft-conformance as one executable for machines without Node, in `build/binary`. It is for
 * the platform on which it is made, and holds the Node that makes it.
 *
 * https://nodejs.org/docs/latest-v20.x/api/single-executable-applications.html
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
import { licencesIn } from './build/licences.ts'
import { say, unusable } from './running/CommandLine.ts'

const FOLDER = 'build/binary'
const PROGRAM = `${FOLDER}/raft-conformance${process.platform === 'win32' ? '.exe' : ''}`
const BUNDLE = `${FOLDER}/program.cjs`
const BLOB = `${FOLDER}/program.blob`
const LIST = `${FOLDER}/files.json`
const SETTINGS = `${FOLDER}/settings.json`

/** What the program reads of its package: it takes the executable for the package's folder. */
const OWN = [
  'spec',
  'integrations/starter',
  'integrations/recorders',
  'build/grammar',
  'node_modules/web-tree-sitter/web-tree-sitter.wasm',
]

/** One script without `import`, as Node wants it; what expects a disk is exchanged. */
const bundle = async (): Promise<Metafile> => {
  const { metafile } = await build({
    entryPoints: ['build/scripts/binary/main.js'],
    outfile: BUNDLE,
    bundle: true,
    metafile: true,
    platform: 'node',
    format: 'cjs',
    logLevel: 'warning',
    alias: {
      'node:fs/promises': './build/scripts/binary/ownFiles.js',
      tinypool: './build/scripts/binary/oneThread.js',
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

/** It lies where Node does, or where Debian keeps such texts. */
const licenceOfNode = (): string => {
  const place = join(process.execPath, '..', '..')
  const file = ['LICENSE', 'share/doc/nodejs/LICENSE']
    .map((name) => join(place, name))
    .find((name) => existsSync(name))
  const address = `https://github.com/nodejs/node/blob/${process.version}/LICENSE`
  return `Node.js\n\n${file === undefined ? address : readFileSync(file, 'utf8')}`
}

const make = async (): Promise<void> => {
  rmSync(FOLDER, { recursive: true, force: true })
  const metafile = await bundle()
  const files = OWN.flatMap(filesOf)
  writeFileSync(LIST, JSON.stringify(files))
  const own = Object.fromEntries(files.map((file) => [file, file] as const))
  const assets = { 'files.json': LIST, ...own }
  const settings = { main: BUNDLE, output: BLOB, disableExperimentalSEAWarning: true, assets }
  writeFileSync(SETTINGS, JSON.stringify(settings))
  run(process.execPath, '--experimental-sea-config', SETTINGS)
  copyFileSync(process.execPath, PROGRAM)
  const isMac = process.platform === 'darwin'
  if (isMac) run('codesign', '--remove-signature', PROGRAM)
  const fuse = ['--sentinel-fuse', 'NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2']
  const mac = isMac ? ['--macho-segment-name', 'NODE_SEA'] : []
  const postject = 'node_modules/postject/dist/cli.js'
  run(process.execPath, postject, PROGRAM, 'NODE_SEA_BLOB', BLOB, ...fuse, ...mac)
  if (isMac) run('codesign', '--sign', '-', PROGRAM)
  writeFileSync(
    `${FOLDER}/THIRD-PARTY-LICENSES`,
    [licenceOfNode(), ...licencesIn(metafile, 'build/grammar')].join('\n\n\n'),
  )
  copyFileSync('LICENSE', `${FOLDER}/LICENSE`)
  for (const file of [BUNDLE, BLOB, LIST, SETTINGS]) rmSync(file)
}

/** @returns the exit code */
export const main = async (): Promise<number> => {
  try {
    await make()
    say(`${PROGRAM}: ${String(Math.round(statSync(PROGRAM).size / 1e6))} MB`)
    return 0
  } catch (error) {
    return unusable(error)
  }
}
