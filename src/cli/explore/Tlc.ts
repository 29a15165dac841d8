/** Runs TLC, the reference TLA+ model checker, for `explore --engine tlc`. */
import { spawn } from 'node:child_process'
import { rmSync } from 'node:fs'
import { mkdir, mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join, resolve } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import type { ExplorationOutcome } from '../../tla/Tla.ts'
import { removeOnExit } from '../io/AtomicFile.ts'
import type { Io } from '../io/Io.ts'
import { PACKAGE_ROOT } from '../io/PackagePaths.ts'
import { type Problem, problemOfDiagnostic } from '../Problem.ts'
import type { SpecFiles } from '../spec/SpecFiles.ts'
import { systemErrorCode } from '../io/SystemError.ts'
import { LAUNCHER_SOURCE } from './Distributed.ts'
import { codes, createTlcReader, type TlcMessage, type TlcTranscript } from './TlcMessages.ts'
import { diagnosticOf, outcomeOfTlc, workerCompleted } from './TlcOutput.ts'

export type TlcRequest = SpecFiles & {
  readonly module: string
  readonly workers: number
  readonly allowsDeadlock?: boolean
  /**
   * Enables distributed mode. The server listens on this address, and one local worker joins it.
   */
  readonly distributed?: string | undefined
  /** Called with each of TLC's first warnings while TLC runs. */
  readonly onWarning?: (warning: Problem) => void
}

const JAR_MISSING =
  'cannot find TLC; set TLA2TOOLS_JAR to the path of tla2tools.jar, which is at https://github.com/tlaplus/tlaplus/releases'

const LIVENESS_UNDER_SYMMETRY =
  'a temporal PROPERTY cannot be checked with SYMMETRY, because TLC could miss a violation. Remove either the property or SYMMETRY.'

/** TLC can warn once per state, so only this many warnings are passed on. */
const MAX_WARNINGS = 20

/**
 * Returns the path of TLC's jar file. Uses TLA2TOOLS_JAR if it is set, and otherwise the jar that
 * `npm run verify -- oracles` downloaded. Returns a `Problem` if the file does not exist.
 */
export const findTlcJar = async (
  io: Pick<Io, 'environment' | 'isFile' | 'listDirectory' | 'packageRoot'>,
): Promise<E.Either<Problem, string>> => {
  const named = io.environment['TLA2TOOLS_JAR']
  if (named !== undefined && named !== '') {
    return (await io.isFile(named))
      ? E.right(named)
      : E.left({ file: named, message: 'no such file; check the value of TLA2TOOLS_JAR' })
  }
  const directory = join(io.packageRoot, '.judge')
  const names = await io.listDirectory(directory)
  const jar = E.isRight(names) ? names.right.find((name) => name.endsWith('.jar')) : undefined
  return jar === undefined ? E.left({ message: JAR_MISSING }) : E.right(join(directory, jar))
}

/**
 * Runs `java` until it exits or `signal` aborts it. Returns the transcript of its output, or a
 * `Problem` if Java is not installed.
 */
const runJava = (
  args: readonly string[],
  signal: AbortSignal,
  onMessage?: (message: TlcMessage) => void,
): Promise<E.Either<Problem, TlcTranscript>> =>
  new Promise((done, fail) => {
    const child = spawn('java', args, { stdio: ['ignore', 'pipe', 'pipe'] })
    const reader = createTlcReader(onMessage)
    // After SIGTERM, Java could still write to its directory while that is being removed.
    signal.addEventListener('abort', () => child.kill('SIGKILL'))
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', reader.openStream())
    child.on('error', (error) => {
      if (systemErrorCode(error) !== 'ENOENT') fail(error)
      done(
        E.left({
          message: 'TLC requires Java, but "java" is not on the PATH; install Java 11 or later',
        }),
      )
    })
    child.on('close', () => done(E.right(reader.end())))
  })

/**
 * Returns the class path for TLC. It ends with the stand-in for SequencesExt, which TLC therefore uses only
 * if the jar lacks that community module. The stand-in is copied to `workDirectory`, because Java cannot
 * read a file that is embedded in the standalone executable.
 */
export const prepareClassPath = async (jar: string, workDirectory: string): Promise<string> => {
  const directory = join(workDirectory, 'modules')
  const standIn = await readFile(new URL('spec/tlc/SequencesExt.tla', PACKAGE_ROOT))
  await mkdir(directory)
  await writeFile(join(directory, 'SequencesExt.tla'), standIn)
  return [jar, directory].join(delimiter)
}

/**
 * Returns the JVM arguments. Each process needs its own temporary directory, because TLC extracts
 * its standard modules there under fixed names.
 */
const javaArguments = (
  classPath: string,
  temporary: string,
  libraries: readonly string[],
  cwd: string,
): readonly string[] => [
  '-XX:+UseParallelGC',
  `-Djava.io.tmpdir=${temporary}`,
  ...(libraries.length === 0
    ? []
    : [`-DTLA-Library=${libraries.map((path) => resolve(cwd, path)).join(delimiter)}`]),
  '-cp',
  classPath,
]

const modelArguments = (workDirectory: string, job: TlcRequest, cwd: string): readonly string[] => [
  '-tool',
  '-metadir',
  join(workDirectory, 'states'),
  ...(job.allowsDeadlock ? ['-deadlock'] : []),
  ...(job.distributed === undefined ? ['-workers', String(job.workers)] : []),
  '-config',
  resolve(cwd, job.config),
  resolve(cwd, job.spec),
]

interface TlcSession {
  readonly classPath: string
  readonly workDirectory: string
  /** Aborting this controller kills every Java process of the session. */
  readonly ended: AbortController
  /** Called with each message of the process that reports the result. */
  readonly onMessage: (message: TlcMessage) => void
}

const runSingleProcess = (
  { classPath, workDirectory, ended, onMessage }: TlcSession,
  job: TlcRequest,
  cwd: string,
) =>
  runJava(
    [
      ...javaArguments(classPath, join(workDirectory, 'tmp'), job.libraries, cwd),
      'tlc2.TLC',
      ...modelArguments(workDirectory, job, cwd),
    ],
    ended.signal,
    onMessage,
  )

const failureDetails = ({ errors, unframed }: TlcTranscript): readonly string[] => [
  ...errors.flatMap(({ text }) => text.split('\n')),
  ...unframed,
]

/**
 * Runs a TLC server and one worker. The worker starts only after the server is listening, so that
 * it cannot connect to an unrelated server on the same port.
 */
const runDistributed = async (
  { classPath, workDirectory, ended, onMessage }: TlcSession,
  job: TlcRequest,
  cwd: string,
): Promise<E.Either<Problem, TlcTranscript>> => {
  const { distributed: address = '', spec, config, libraries, workers } = job
  const launcher = join(workDirectory, 'Bound.java')
  await writeFile(launcher, LAUNCHER_SOURCE)
  // A worker asks the server for each file by its base name, which the server looks up in its libraries.
  const directories = [dirname(spec), dirname(config), ...libraries]
  const start = (role: string, temporary: string): readonly string[] => [
    ...javaArguments(classPath, temporary, directories, cwd),
    `-Djava.rmi.server.hostname=${address}`,
    `-Dtlc2.tool.distributed.TLCWorker.threadCount=${workers}`,
    launcher,
    `tlc2.tool.distributed.${role}`,
  ]
  /** Runs the worker. If the worker fails, stops the server, which would otherwise wait forever. */
  const runWorker = async (): Promise<Problem | undefined> => {
    const run = await runJava([...start('TLCWorker', workDirectory), address], ended.signal)
    if (ended.signal.aborted || (E.isRight(run) && workerCompleted(run.right))) return undefined
    ended.abort()
    return E.isLeft(run)
      ? run.left
      : { message: 'the TLC worker failed', details: failureDetails(run.right) }
  }
  const worker: { problem?: Promise<Problem | undefined> } = {}
  const server = await runJava(
    [...start('TLCServer', join(workDirectory, 'tmp')), ...modelArguments(workDirectory, job, cwd)],
    ended.signal,
    (message) => {
      onMessage(message)
      if (message.code === codes.serverReady) worker.problem ??= runWorker()
    },
  )
  ended.abort()
  const problem = await worker.problem
  return problem === undefined ? server : E.left(problem)
}

/** Returns a listener that passes on TLC's warnings, and ends a search whose success would prove nothing. */
const watchWarnings = (
  { onWarning }: TlcRequest,
  ended: AbortController,
): TlcSession['onMessage'] => {
  let warnings = 0
  return (message) => {
    if (message.code === codes.livenessUnderSymmetry) ended.abort()
    else if (message.severity === 'warning') {
      warnings += 1
      if (warnings <= MAX_WARNINGS) onWarning?.(problemOfDiagnostic(diagnosticOf(message)))
      if (warnings === MAX_WARNINGS + 1)
        onWarning?.({ message: 'further warnings are omitted; run TLC directly to see them' })
    }
  }
}

/**
 * Runs TLC to completion, using a temporary directory that is removed afterward. Returns the parsed
 * result, or a `Problem` if Java is missing, the distributed worker fails, or the model checks liveness
 * under symmetry. If this process exits or receives a termination signal first, it kills Java and
 * removes the directory.
 */
export const runTlc = async (
  jar: string,
  job: TlcRequest,
  cwd: string,
): Promise<E.Either<Problem, ExplorationOutcome>> => {
  const workDirectory = await mkdtemp(join(tmpdir(), 'raft-conformance-tlc-'))
  const ended = new AbortController()
  const cleanUp = (): void => {
    ended.abort()
    rmSync(workDirectory, { recursive: true, force: true, maxRetries: 3 })
  }
  const stopListening = removeOnExit(cleanUp)
  try {
    await mkdir(join(workDirectory, 'tmp'))
    const classPath = await prepareClassPath(resolve(cwd, jar), workDirectory)
    const run = job.distributed === undefined ? runSingleProcess : runDistributed
    return pipe(
      await run(
        { classPath, workDirectory, ended, onMessage: watchWarnings(job, ended) },
        job,
        cwd,
      ),
      E.filterOrElse(
        ({ latest }) => !latest.has(codes.livenessUnderSymmetry),
        (): Problem => ({ file: job.config, code: 'CFG113', message: LIVENESS_UNDER_SYMMETRY }),
      ),
      E.map((transcript) => outcomeOfTlc(transcript, job.module)),
    )
  } finally {
    cleanUp()
    stopListening()
  }
}
