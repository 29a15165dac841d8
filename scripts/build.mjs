/**
 * `npm run build`: installs missing packages and compiles the sources into build/. Does nothing if
 * the output is up to date. `npm start` installs and builds only a part (docs/adr/0047-first-command.md).
 *
 * This script must run in a fresh clone, so it imports only Node built-ins.
 */
import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { join, relative } from 'node:path'
import process from 'node:process'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'

export const root = fileURLToPath(new URL('..', import.meta.url))

const MIN_NODE_MAJOR = 26

const SOURCES = [
  'src',
  'test',
  'scripts',
  'docs/basic',
  'examples',
  'integrations/runners/typescript',
  'private',
]
const STAMP = join(root, 'build', '.stamp')
const COMPILER_STATE = join(root, 'build', '.tsbuildinfo')
const RECORDS = join(root, 'build', 'inputs')
const LOCKS = join(root, 'build', '.locks')
const OUTPUTS = ['.js', '.js.map', '.d.ts']

/**
 * The two extents of a build. They have the same steps, and write the same JavaScript. Only `WHOLE`
 * checks types and writes declarations.
 */
export const WHOLE = { project: 'tsconfig.json', needsDevPackages: true }
export const PROGRAM = { project: 'scripts/build/tsconfig.program.json', needsDevPackages: false }

/** Prints to stderr, because stdout is reserved for the task that runs after the build. */
const log = (text) => process.stderr.write(`${text}\n`)

/** The interval between progress messages during a long build step. */
const PROGRESS_INTERVAL_MS = 4_000

/** Runs a program and prints periodic progress messages. Resolves to true if it exits with 0. */
const run = (label, command, args, options = {}) => {
  log(`${label} ...`)
  const startMs = performance.now()
  const progress = setInterval(() => {
    log(`${label} ... ${Math.round((performance.now() - startMs) / 1000)} s`)
  }, PROGRESS_INTERVAL_MS)
  return new Promise((done, fail) => {
    const stdio = ['ignore', process.stderr, process.stderr]
    const child = spawn(command, args, { cwd: root, stdio, ...options })
    child.on('error', fail)
    child.on('close', (status) => done(status === 0))
  }).finally(() => clearInterval(progress))
}

const isNodeTooOld = () => Number.parseInt(process.versions.node, 10) < MIN_NODE_MAJOR

const packagesIn = (file) => {
  const path = join(root, file)
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')).packages : undefined
}

/**
 * Returns true if the installed package versions match the lockfile. Compares versions instead of
 * file timestamps, because git does not preserve modification times.
 */
const isInstalled = (directory, { needsDevPackages }) => {
  const wanted = packagesIn(join(directory, 'package-lock.json'))
  const present = packagesIn(join(directory, 'node_modules', '.package-lock.json'))
  if (present === undefined) return false
  return Object.entries(wanted).every(
    ([path, { version, optional, dev }]) =>
      path === '' ||
      optional === true ||
      (dev === true && !needsDevPackages) ||
      present[path]?.version === version,
  )
}

/** Returns the npm command that installs a directory's missing packages, in the versions of its lockfile. */
const installCommand = (directory, extent) => {
  // With NODE_ENV=production, npm would leave out the test runner.
  const selection = extent.needsDevPackages ? '--include=dev' : '--omit=dev'
  // `npm ci` first deletes all packages, which an `npm start` in another terminal may be about to load.
  const isAddition = directory === '.' && isInstalled(directory, PROGRAM)
  return isAddition ? ['install', '--no-save', selection] : ['ci', selection]
}

/** Installs packages, using the npm that started this script or else the npm on the PATH. */
const install = (directory, extent) => {
  const npm = process.env.npm_execpath
  const cwd = join(root, directory)
  // The `prepare` script would start a second build, which would wait forever for this one's lock.
  const args = [...installCommand(directory, extent), '--ignore-scripts']
  // `npm pack --dry-run` still runs `prepare`, and passes its options on.
  const env = { ...process.env, npm_config_dry_run: 'false' }
  return npm?.endsWith('.js')
    ? run('installing packages', process.execPath, [npm, ...args], { cwd, env })
    : run('installing packages', `npm ${args.join(' ')}`, [], { cwd, env, shell: true })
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

/**
 * Returns the specification's modules. Models are omitted because the build does not parse them.
 */
const modules = () =>
  readdirSync(join(root, 'spec'))
    .filter((name) => name.endsWith('.tla'))
    .map((name) => join(root, 'spec', name))

/** Returns the site's source files, which are build inputs because tests import some of them. */
const siteSources = () =>
  readdirSync(join(root, 'docs', 'site'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && !/^(\.|build$|node_modules$)/.test(entry.name))
    .flatMap(({ name }) => filesBelow(join(root, 'docs', 'site', name)))

/** Returns a hash of the path, size and modification time of each build input. */
const inputFingerprint = () => {
  const hash = createHash('sha256').update(process.version)
  const inputs = [
    ...sources(),
    ...siteSources(),
    ...filesBelow(join(root, 'integrations', 'adapters', 'typescript')),
    ...modules(),
    ...[WHOLE.project, PROGRAM.project, 'package.json', 'package-lock.json'].map((name) =>
      join(root, name),
    ),
  ]
  for (const file of inputs) {
    // In watch mode, an editor may be replacing the file at this moment.
    const { size, mtimeMs } = statSync(file, { throwIfNoEntry: false }) ?? {}
    hash.update(`${relative(root, file)}\0${size}\0${mtimeMs}\0`)
  }
  return hash.digest('hex')
}

const WATCH_INTERVAL_MS = 500

export const isWatchOption = (argument) => argument === '--watch' || argument === '-w'

/** Calls `action` now and after each change to the build's inputs. Never resolves. */
export const watchInputs = async (action) => {
  for (;;) {
    const fingerprint = inputFingerprint()
    await action()
    while (inputFingerprint() === fingerprint) await sleep(WATCH_INTERVAL_MS)
  }
}

const outputsOf = (source) => {
  if (source.endsWith('.d.ts')) return []
  const stem = join(root, 'build', relative(root, source)).replace(/\.ts$/, '')
  return OUTPUTS.map((extension) => stem + extension)
}

/**
 * Deletes outputs whose source no longer exists, so that a deleted test does not keep running. If
 * an output is missing, also deletes the compiler's incremental state to force a full build.
 */
const removeStaleOutputs = () => {
  const expected = new Set(sources().flatMap(outputsOf))
  const present = SOURCES.flatMap((name) => filesBelow(join(root, 'build', name)))
  for (const file of present) if (!expected.has(file)) rmSync(file)
  const existing = new Set(present)
  if ([...expected].some((file) => !existing.has(file))) rmSync(COMPILER_STATE, { force: true })
}

const writeStamp = (fingerprint, { project }) => {
  const generated = ['spec', 'bundle', 'inputs'].map((name) => join(root, 'build', name))
  const outputs = [...generated, ...sources().flatMap(outputsOf).filter(existsSync)]
  const paths = outputs.map((file) => relative(root, file))
  writeFileSync(STAMP, [fingerprint, project, ...paths].join('\n'))
}

/** Returns true if the last build had this fingerprint and at least this extent, and its outputs still exist. */
const isFresh = (fingerprint, extent) => {
  if (!existsSync(STAMP)) return false
  const [builtFrom, project, ...outputs] = readFileSync(STAMP, 'utf8').split('\n')
  return (
    builtFrom === fingerprint &&
    [extent.project, WHOLE.project].includes(project) &&
    outputs.every((file) => existsSync(join(root, file)))
  )
}

/**
 * Returns the inputs of an output that is built from the specification and the code in `directory`.
 * `src/cli/staleBuild.ts` compares them with the checkout.
 */
const describeInputs = (directory) => {
  const code = [directory, 'scripts/build']
    .flatMap((name) => filesBelow(join(root, name)))
    .filter((file) => file.endsWith('.ts'))
  return [...code, ...modules(), join(root, 'package-lock.json')].map((file) => ({
    file: relative(root, file),
    mtimeMs: statSync(file).mtimeMs,
    sha256: createHash('sha256').update(readFileSync(file)).digest('hex'),
  }))
}

const recordOf = (output) => join(RECORDS, `${output}.json`)

/** Runs the compiled script that writes `build/OUTPUT`, and records its inputs if it succeeds. */
const generate = async (label, script, output, inputs, options) => {
  rmSync(recordOf(output), { force: true })
  if (!(await run(label, process.execPath, [`build/scripts/build/${script}`], options)))
    return false
  mkdirSync(RECORDS, { recursive: true })
  writeFileSync(recordOf(output), JSON.stringify(inputs))
  return true
}

/**
 * The build uses the native TypeScript 7 compiler for speed. Tools that need the compiler API, such
 * as ESLint and the API reference generator, use TypeScript 6.
 */
const COMPILER = 'node_modules/typescript-7/bin/tsc'

/** Rebuilds if any input has changed. Returns false if a build step fails. */
const build = async (extent) => {
  const fingerprint = inputFingerprint()
  if (isFresh(fingerprint, extent)) return true
  // Read the inputs first, so that an edit during the build makes the output stale.
  const specInputs = describeInputs('src/tla/syntax')
  const bundleInputs = describeInputs('src')
  rmSync(STAMP, { force: true })
  // The compiler overwrites the modules even if it fails, and undoing the edit does not restore them.
  rmSync(recordOf('bundle'), { force: true })
  removeStaleOutputs()
  // If this build compiles an edit that is then undone, an incremental build would see no change to rewrite.
  if (extent === PROGRAM) rmSync(COMPILER_STATE, { force: true })
  // If the program's build fails, the whole build follows and reports the cause.
  const options = extent === PROGRAM ? { stdio: 'ignore' } : {}
  const isBuilt =
    (await run('compiling', process.execPath, [COMPILER, '-p', extent.project], options)) &&
    (await generate('parsing the specification', 'parseSpec.js', 'spec', specInputs, options)) &&
    (await generate('bundling', 'bundle.js', 'bundle', bundleInputs, options))
  if (!isBuilt) return false
  writeStamp(fingerprint, extent)
  return true
}

const reportFailure = (message) => {
  log(message)
  return false
}

const isRunning = (pid) => {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    return error.code === 'EPERM'
  }
}

const MAX_LOCK_RETRY_MS = 500

/**
 * Waits until no other process is installing or building. Returns the function that releases the lock.
 *
 * Each process writes its own file before it looks for others, so of two that start together, at least
 * one backs off. A single lock file would not do: after Ctrl-C, two processes could both find it stale,
 * and the slower one would delete the new lock of the faster one.
 */
const acquireLock = async () => {
  const own = join(LOCKS, String(process.pid))
  const release = () => rmSync(own, { force: true })
  for (let attempt = 1; ; attempt++) {
    mkdirSync(LOCKS, { recursive: true })
    writeFileSync(own, '')
    const others = readdirSync(LOCKS).filter((name) => Number(name) !== process.pid)
    const holder = others.map(Number).find(isRunning)
    if (holder === undefined) {
      // Otherwise, an unrelated process could later get one of these IDs and seem to hold the lock.
      for (const name of others) rmSync(join(LOCKS, name), { force: true })
      return release
    }
    release()
    if (attempt === 1)
      log(`waiting for the build in process ${holder} (if there is none, delete ${LOCKS}) ...`)
    await sleep(Math.random() * MAX_LOCK_RETRY_MS)
  }
}

const NOT_GLOBALLY =
  'npm cannot build a package while it installs it globally. Run "npm pack" on the same URL or directory, and install that tarball.'

const installMissing = async (extent, directories) => {
  for (const directory of directories) {
    if (isInstalled(directory, extent)) continue
    // Given a Git URL, npm would link the global package to a clone that it then deletes, and exit with 0.
    if (process.env.npm_config_global === 'true') return reportFailure(NOT_GLOBALLY)
    if (!(await install(directory, extent)))
      return reportFailure(
        'The packages could not be installed. Fix the errors above and try again.',
      )
  }
  return true
}

const installAndBuild = async (extent, directories) => {
  if (!(await installMissing(extent, directories))) return false
  if (await build(extent)) return true
  // Without types, a misspelled name shows as a crash of the minified bundle. The type check names its line.
  if (extent === PROGRAM) return installAndBuild(WHOLE, directories)
  return reportFailure('The build failed. Fix the errors above and try again.')
}

/** Installs the development packages without building. Returns true on success. */
export const installTools = async () => {
  const release = await acquireLock()
  return installMissing(WHOLE, ['.']).finally(release)
}

/**
 * Installs packages and builds the project. Returns true on success. On failure, prints the reason
 * and returns false.
 *
 * @param extent `WHOLE` or `PROGRAM`
 * @param directories the directories whose packages must be installed
 */
export const makeReady = async (extent = WHOLE, directories = ['.']) => {
  if (isNodeTooOld())
    return reportFailure(
      `Node ${process.versions.node} is too old. Install version ${MIN_NODE_MAJOR} or later.`,
    )
  const hasPackages = directories.every((directory) => isInstalled(directory, extent))
  if (hasPackages && isFresh(inputFingerprint(), extent)) return true
  const release = await acquireLock()
  return installAndBuild(extent, directories).finally(release)
}

// Node resolves links in a module's URL, but not in argv. GitHub's runner links a cached action's directory.
const [, script = ''] = process.argv
const isMain = existsSync(script) && realpathSync(script) === fileURLToPath(import.meta.url)
if (isMain) {
  // In a checkout, `npx raft-conformance` runs `prepare` and hides its output. After `npm start`,
  // a whole build would look like a hang.
  const extent = process.env.npm_command === 'exec' ? PROGRAM : WHOLE
  process.exitCode = (await makeReady(extent)) ? 0 : 2
}
