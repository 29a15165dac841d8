/**
 * `npm run build`: on a clone with nothing but Node and npm, installs what is missing, and compiles
 * what is stale into build/. Nothing is done where nothing changed.
 *
 * Only Node's own modules are imported: nothing else is there yet.
 */
import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, relative } from 'node:path'
import process from 'node:process'
import { fileURLToPath, pathToFileURL } from 'node:url'

export const root = fileURLToPath(new URL('..', import.meta.url))

const [LEAST_MAJOR, LEAST_MINOR] = [20, 19]

const SOURCES = ['src', 'test', 'scripts', 'docs/basic', 'examples']
const STAMP = join(root, 'build', '.stamp')
const COMPILER_STATE = join(root, 'build', '.tsbuildinfo')
const OUTPUTS = ['.js', '.js.map', '.d.ts']

/** Standard output belongs to the job that is done after the build. */
const say = (text) => process.stderr.write(`${text}\n`)

/** Long enough to say nothing of what is quick, short enough that nobody thinks it hangs. */
const SIGN_OF_LIFE_MS = 4_000

/** Runs a program to its end, and says now and then that it still does. */
const run = (what, command, args, options = {}) => {
  say(`${what} ...`)
  const began = performance.now()
  const signs = setInterval(() => {
    say(`${what} ... ${Math.round((performance.now() - began) / 1000)} s`)
  }, SIGN_OF_LIFE_MS)
  return new Promise((done, fail) => {
    const stdio = ['ignore', process.stderr, process.stderr]
    const child = spawn(command, args, { cwd: root, stdio, ...options })
    child.on('error', fail)
    child.on('close', (status) => done(status === 0))
  }).finally(() => clearInterval(signs))
}

const isNodeTooOld = () => {
  const [major, minor] = process.versions.node.split('.').map(Number)
  return major < LEAST_MAJOR || (major === LEAST_MAJOR && minor < LEAST_MINOR)
}

const packagesIn = (file) => {
  const path = join(root, file)
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')).packages : undefined
}

/** npm leaves beside the packages what it installed: compared by content, since a clone has no times. */
const isInstalled = (folder) => {
  const wanted = packagesIn(join(folder, 'package-lock.json'))
  const present = packagesIn(join(folder, 'node_modules', '.package-lock.json'))
  if (present === undefined) return false
  return Object.entries(wanted).every(
    ([path, { version, optional }]) =>
      path === '' || optional === true || present[path]?.version === version,
  )
}

/** npm says where it lies when it runs a script; otherwise the shell knows. */
const install = (folder) => {
  const npm = process.env.npm_execpath
  const cwd = join(root, folder)
  return npm?.endsWith('.js')
    ? run('installing packages', process.execPath, [npm, 'ci'], { cwd })
    : run('installing packages', 'npm', ['ci'], { cwd, shell: process.platform === 'win32' })
}

const filesBelow = (directory) =>
  existsSync(directory)
    ? readdirSync(directory, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map((entry) => join(entry.parentPath, entry.name))
        .sort()
    : []

const sources = () =>
  SOURCES.flatMap((name) => filesBelow(join(root, name))).filter((file) => file.endsWith('.ts'))

/** The modules of the specification; its models are parsed when they are explored. */
const modules = () =>
  readdirSync(join(root, 'spec'))
    .filter((name) => name.endsWith('.tla'))
    .map((name) => join(root, 'spec', name))

/** Of the site only what tests import is compiled here; no packages, nothing built. */
const siteSources = () =>
  readdirSync(join(root, 'docs', 'site'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && !/^(\.|build$|node_modules$)/.test(entry.name))
    .flatMap(({ name }) => filesBelow(join(root, 'docs', 'site', name)))

/** Size and time of all that the build reads: as good as the content, and read in no time. */
const stampOfInputs = () => {
  const hash = createHash('sha256').update(process.version)
  const inputs = [
    ...sources(),
    ...siteSources(),
    ...filesBelow(join(root, 'integrations', 'runners', 'typescript')),
    ...modules(),
    ...['tsconfig.json', 'package.json', 'package-lock.json'].map((name) => join(root, name)),
  ]
  for (const file of inputs) {
    const { size, mtimeMs } = statSync(file)
    hash.update(`${relative(root, file)}\0${size}\0${mtimeMs}\0`)
  }
  return hash.digest('hex')
}

const outputsOf = (source) => {
  if (source.endsWith('.d.ts')) return []
  const stem = join(root, 'build', relative(root, source)).replace(/\.ts$/, '')
  return OUTPUTS.map((extension) => stem + extension)
}

/**
 * Removes what no source stands behind: a deleted test would still run, a deleted module would
 * still be found. Where the opposite is so, the compiler forgets what it believes it has written.
 */
const tidyOutputs = () => {
  const expected = new Set(sources().flatMap(outputsOf))
  const present = SOURCES.flatMap((name) => filesBelow(join(root, 'build', name)))
  for (const file of present) if (!expected.has(file)) rmSync(file)
  const there = new Set(present)
  if ([...expected].some((file) => !there.has(file))) rmSync(COMPILER_STATE, { force: true })
}

/** The outputs are there and were made of these inputs. */
const isFresh = (stamp) =>
  existsSync(STAMP) &&
  readFileSync(STAMP, 'utf8') === stamp &&
  sources()
    .flatMap(outputsOf)
    .every((file) => existsSync(file))

/**
 * After the compiler comes the specification: what is compiled by then parses it. TypeScript 7 is
 * the native compiler, in a third of the time; it has no API, so what reads sources as data (the
 * linter, the reference) keeps TypeScript 6.
 */
const STEPS = [
  ['compiling', 'node_modules/typescript-7/bin/tsc', '-p', '.'],
  ['parsing the specification', 'build/scripts/build/parseSpec.js'],
  ['bundling', 'build/scripts/build/bundle.js'],
]

/** @returns whether build/ now stands for the sources */
const build = async () => {
  const stamp = stampOfInputs()
  if (isFresh(stamp)) return true
  rmSync(STAMP, { force: true })
  tidyOutputs()
  for (const [what, ...args] of STEPS) if (!(await run(what, process.execPath, args))) return false
  mkdirSync(dirname(STAMP), { recursive: true })
  writeFileSync(STAMP, stamp)
  return true
}

const fails = (message) => {
  say(message)
  return false
}

/**
 * @param folders those whose packages are needed
 * @returns whether everything is installed and built; if not, why not has been said
 */
export const makeReady = async (folders = ['.']) => {
  if (isNodeTooOld())
    return fails(
      `Node ${process.versions.node} is too old: ${LEAST_MAJOR}.${LEAST_MINOR} or later is needed`,
    )
  for (const folder of folders)
    if (!isInstalled(folder) && !(await install(folder)))
      return fails('npm ci failed; what it says above is to be mended first')
  return (await build()) || fails('the build failed; what it says above is to be mended first')
}

const isMain =
  process.argv[1] !== undefined && import.meta.url === pathToFileURL(process.argv[1]).href
if (isMain) process.exitCode = (await makeReady()) ? 0 : 2
