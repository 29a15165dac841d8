/** Runs TLC, the reference model checker, as a second engine behind `explore`. */
import { spawn } from 'node:child_process'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join, resolve } from 'node:path'
import type { Either } from 'fp-ts/lib/Either.js'
import { left, right } from 'fp-ts/lib/Either.js'
import type { Outcome } from '../../tla/Tla.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import type { SpecFiles } from '../spec/SpecFiles.ts'
import { systemErrorCode } from '../io/systemError.ts'
import { BOUND } from './distributed.ts'
import { awaitsWorkers, hasDoneItsWork, parseTlcOutput } from './TlcOutput.ts'

export type TlcJob = SpecFiles & {
  readonly module: string
  readonly workers: number
  readonly allowsDeadlock?: boolean
  /** The address on which a server waits for workers; one is started beside it. */
  readonly distributed?: string | undefined
}

export type TlcRun = {
  readonly outcome: Outcome
  /** Of the Java process, in bytes; undefined where the system does not tell. */
  readonly peakMemory: number | undefined
}

const JAR_MISSING =
  'TLC is not here: point TLA2TOOLS_JAR at a tla2tools.jar, or run "npm run verify -- oracles" once, which fetches one'

/** The jar named by TLA2TOOLS_JAR, or the one that `npm run verify -- oracles` fetched. */
export const findTlcJar = async (
  io: Pick<Io, 'environment' | 'isFile' | 'listDirectory' | 'packageRoot'>,
): Promise<Either<Problem, string>> => {
  const named = io.environment['TLA2TOOLS_JAR']
  if (named !== undefined && named !== '') {
    return (await io.isFile(named))
      ? right(named)
      : left({ file: named, message: 'no such file, though TLA2TOOLS_JAR names it' })
  }
  const folder = join(io.packageRoot, '.judge')
  const names = await io.listDirectory(folder)
  const jar = names._tag === 'Right' ? names.right.find((name) => name.endsWith('.jar')) : undefined
  return jar === undefined ? left({ message: JAR_MISSING }) : right(join(folder, jar))
}

const MEMORY_INTERVAL_MS = 100

/** The high-water mark that Linux keeps for a process; undefined elsewhere. */
const highWaterMark = async (pid: number): Promise<number | undefined> => {
  try {
    const status = await readFile(`/proc/${pid}/status`, 'utf8')
    const kilobytes = /^VmHWM:\s*(\d+) kB/m.exec(status)?.[1]
    return kilobytes === undefined ? undefined : Number(kilobytes) * 1024
  } catch {
    return undefined
  }
}

/** Asks for a process's peak memory until stopped: once it has ended, nobody knows it. */
const watchMemory = (pid: number | undefined) => {
  const seen: { peak: number | undefined } = { peak: undefined }
  const look = async (): Promise<void> => {
    if (pid !== undefined) seen.peak = (await highWaterMark(pid)) ?? seen.peak
  }
  const timer = setInterval(() => void look(), MEMORY_INTERVAL_MS)
  return () => {
    clearInterval(timer)
    return seen.peak
  }
}

type JavaRun = { readonly output: string; readonly peakMemory: number | undefined }

/** @param watch is told all output so far, whenever there is more */
const runJava = (
  args: readonly string[],
  signal?: AbortSignal,
  watch?: (output: string) => void,
): Promise<Either<Problem, JavaRun>> =>
  new Promise((done, fail) => {
    const child = spawn('java', args, { stdio: ['ignore', 'pipe', 'pipe'] })
    let output = ''
    const stopWatching = watchMemory(child.pid)
    const stop = (): boolean => child.kill()
    process.once('exit', stop)
    signal?.addEventListener('abort', stop)
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (piece: string) => {
        output += piece
        watch?.(output)
      })
    }
    child.on('error', (error) => {
      stopWatching()
      process.off('exit', stop)
      if (systemErrorCode(error) !== 'ENOENT') fail(error)
      done(
        left({
          message: 'TLC needs Java, and there is no program "java"; install Java 11 or later',
        }),
      )
    })
    child.on('close', () => {
      process.off('exit', stop)
      done(right({ output, peakMemory: stopWatching() }))
    })
  })

/** TLC unpacks its modules under fixed names: each process gets a temporary folder of its own. */
const javaArguments = (
  jar: string,
  temporary: string,
  libraries: readonly string[],
  cwd: string,
): readonly string[] => [
  '-XX:+UseParallelGC',
  `-Djava.io.tmpdir=${temporary}`,
  ...(libraries.length === 0
    ? []
    : [`-DTLA-Library=${libraries.map((path) => resolve(cwd, path)).join(delimiter)}`]),
  ...['-cp', resolve(cwd, jar)],
]

const modelArguments = (work: string, job: TlcJob, cwd: string): readonly string[] => [
  '-tool',
  ...['-metadir', join(work, 'states')],
  ...(job.allowsDeadlock ? ['-deadlock'] : []),
  ...(job.distributed === undefined ? ['-workers', String(job.workers)] : []),
  ...['-config', resolve(cwd, job.config)],
  resolve(cwd, job.spec),
]

const runAlone = (jar: string, work: string, job: TlcJob, cwd: string) =>
  runJava([
    ...javaArguments(jar, join(work, 'tmp'), job.libraries, cwd),
    'tlc2.TLC',
    ...modelArguments(work, job, cwd),
  ])

/** The worker starts once the server has its port, so that it never joins another's. */
const runDistributed = async (
  jar: string,
  work: string,
  job: TlcJob,
  cwd: string,
): Promise<Either<Problem, JavaRun>> => {
  const { distributed: address = '', spec, libraries, workers } = job
  const launcher = join(work, 'Bound.java')
  await writeFile(launcher, BOUND)
  const start = (role: string, temporary: string): readonly string[] => [
    ...javaArguments(jar, temporary, [dirname(spec), ...libraries], cwd),
    `-Djava.rmi.server.hostname=${address}`,
    `-Dtlc2.tool.distributed.TLCWorker.threadCount=${workers}`,
    ...[launcher, `tlc2.tool.distributed.${role}`],
  ]
  const ended = new AbortController()
  /** A server without workers would wait for ever. */
  const runWorker = async (): Promise<Problem | undefined> => {
    const run = await runJava([...start('TLCWorker', work), address], ended.signal)
    if (ended.signal.aborted || (run._tag === 'Right' && hasDoneItsWork(run.right.output)))
      return undefined
    ended.abort()
    return run._tag === 'Left'
      ? run.left
      : { message: "TLC's worker has failed", details: run.right.output.trim().split('\n') }
  }
  const worker: { problem?: Promise<Problem | undefined> } = {}
  const server = await runJava(
    [...start('TLCServer', join(work, 'tmp')), ...modelArguments(work, job, cwd)],
    ended.signal,
    (output) => {
      if (awaitsWorkers(output)) worker.problem ??= runWorker()
    },
  )
  ended.abort()
  const problem = await worker.problem
  return problem === undefined ? server : left(problem)
}

/** Runs TLC to its end, in a temporary folder that is removed afterwards. */
export const runTlc = async (
  jar: string,
  job: TlcJob,
  cwd: string,
): Promise<Either<Problem, TlcRun>> => {
  const work = await mkdtemp(join(tmpdir(), 'raft-conformance-tlc-'))
  try {
    await mkdir(join(work, 'tmp'))
    const run = await (job.distributed === undefined ? runAlone : runDistributed)(
      jar,
      work,
      job,
      cwd,
    )
    if (run._tag === 'Left') return run
    const { output, peakMemory } = run.right
    return right({ outcome: parseTlcOutput(output, job.module), peakMemory })
  } finally {
    await rm(work, { recursive: true, force: true })
  }
}
