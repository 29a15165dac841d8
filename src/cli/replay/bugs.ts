/** Implements `replay --adapter --bugs`, which tests an implementation for known Raft bugs. */
import type { Either } from 'fp-ts/lib/Either.js'
import { runGallery, type GallerySubject } from '../../adapter/gallery/GalleryBug.ts'
import { abortRun } from '../../adapter/gallery/GalleryCluster.ts'
import { gallery } from '../../adapter/gallery/Gallery.ts'
import { showFindings } from '../../report/Gallery.ts'
import {
  initText,
  inputText,
  readReadyResponse,
  readStepResponse,
  type ReadyResponse,
} from '../../trace/Adapter.ts'
import { EXIT_FAILED, EXIT_OK, EXIT_INCONCLUSIVE, type ExitCode } from '../ExitCode.ts'
import type { AdapterProcess } from '../io/adapterProcess.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { printJson, reportProblem } from '../Subcommand.ts'
import { sendRequest, adapterProblem, type AdapterOptions } from './adapter.ts'

interface Session {
  adapter?: AdapterProcess | undefined
  ready?: ReadyResponse
  /** The first failure of the adapter process. */
  failure?: Problem
  /** The requests and responses of the most recent run, in order. */
  transcript: string[]
}

/**
 * Wraps the adapter for use by the known-bug tests. Many Raft libraries panic when a test triggers
 * a bug, so a failure of the adapter process aborts only the current test, and the next test starts
 * a new process.
 */
const subjectOf = (io: Io, options: AdapterOptions, session: Session): GallerySubject => {
  const exchange = async <A>(
    request: string,
    timeoutSeconds: number,
    parse: (line: string) => Either<string, A>,
  ): Promise<A> => {
    const adapter = (session.adapter ??= io.spawnAdapter(options.adapter, options.maxLineLength))
    session.transcript.push(request)
    const response = await sendRequest(adapter, request, timeoutSeconds, parse)
    if (response._tag === 'Right') {
      session.transcript.push(response.right[1])
      return response.right[0]
    }
    await adapter.close()
    session.adapter = undefined
    session.failure ??= adapterProblem(response.left, adapter.stderrTail())
    return abortRun(`the adapter failed: ${response.left}`)
  }
  return {
    begin: async (cluster) => {
      if (session.failure && !session.ready) abortRun('the adapter failed to start')
      session.transcript = []
      const ready = await exchange(initText(cluster), options.initTimeout, readReadyResponse)
      if ('ready' in ready) session.ready = ready
      return ready
    },
    ask: (input) => exchange(inputText(input), options.responseTimeout, readStepResponse),
  }
}

/**
 * Tests the implementation for the named bugs, or for all known bugs if `names` is empty. Returns
 * exit code 1 if any bug is present, and 3 if the adapter failed or no bug could be tested.
 */
export const runBugs = async (
  names: readonly string[],
  options: AdapterOptions,
  io: Io,
): Promise<ExitCode> => {
  const unknown = names.find((name) => !gallery.some((bug) => bug.name === name))
  if (unknown !== undefined)
    return reportProblem(io, options, {
      message: `unknown bug ${unknown}; run --bugs without names to test and list all known bugs`,
    })
  const session: Session = { transcript: [] }
  const selected = gallery.filter(({ name }) => names.length === 0 || names.includes(name))
  const bugs = await runGallery(selected, subjectOf(io, options, session))
  await session.adapter?.close()
  const { ready, failure, transcript } = session
  if (failure && !ready) return reportProblem(io, options, failure)
  if (options.save !== undefined) {
    const saved = await io.writeText(options.save, `${transcript.join('\n')}\n`)
    if (saved._tag === 'Left') return reportProblem(io, options, saved.left)
  }
  if (options.json) await printJson(io, { implementation: ready?.implementation, bugs })
  else await io.stdout(showFindings(bugs))
  if (failure) io.stderr([`the adapter failed: ${failure.message}`, ...(failure.details ?? [])])
  if (bugs.some(({ verdict }) => verdict === 'affected')) return EXIT_FAILED
  return !failure && bugs.some(({ verdict }) => verdict === 'not affected')
    ? EXIT_OK
    : EXIT_INCONCLUSIVE
}
