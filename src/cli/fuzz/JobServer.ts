/** The work of a further job of `fuzz --jobs`, either in a process of its own or in the main one. */
import { match } from 'ts-pattern'
import type { SearchStart, TaskRequest } from '../../fuzz/Campaign.ts'
import { repairTask, stepTask } from '../../fuzz/crashes/CrashTasks.ts'
import type { FuzzFinding } from '../../fuzz/Findings.ts'
import { searchSeed } from '../../fuzz/Fuzz.ts'
import { galleryTask, playbackTask } from '../../fuzz/GalleryPhase.ts'
import { replayTask } from '../../fuzz/Replay.ts'
import { performTask } from '../../fuzz/Tasks.ts'
import { invariantViolated } from '../../raft/Invariant.ts'
import type { InitRequest } from '../../trace/Adapter.ts'
import type { Io, ProgramCopy } from '../io/Io.ts'
import { clientOf, type FuzzOptions, harnessOf, settingsOf, stoppable } from './FuzzOptions.ts'

/** A job replies to its requests in order. */
export type JobRequest =
  /** Starts the adapter. */
  | { readonly cluster: InitRequest }
  | { readonly task: TaskRequest }
  | { readonly search: SearchStart; readonly seed: number }

/** A search reports each finding as soon as it is shrunk, so that it survives the job. */
export type JobMessage = { readonly reply: unknown } | { readonly finding: FuzzFinding }

/** Ends a job's search after the current run, and after the shrinking of that run. */
export const STOP_SEARCH = 'stop'

const TASK_KINDS = [galleryTask, playbackTask, repairTask, stepTask, replayTask]

const kindOf = ({ kind }: TaskRequest) =>
  TASK_KINDS.find(({ name }) => name === kind) ?? invariantViolated(`no task ${kind}`)

/** Returns the functions that take a job's requests and that end it. */
const createServer = (
  io: Pick<Io, 'now' | 'spawnAdapter'>,
  options: FuzzOptions,
  send: (message: JobMessage) => void,
) => {
  let isStopped = false
  let replied = Promise.resolve()
  const client = clientOf(options, io.spawnAdapter)
  const harness = harnessOf(options, client)
  const settings = settingsOf(options, {
    now: io.now,
    onProgress: () => undefined,
    onFinding: (finding) => {
      send({ finding })
      return Promise.resolve()
    },
  })
  const searching = stoppable(settings, () => isStopped)
  const serve = (request: JobRequest): Promise<unknown> =>
    match(request)
      .with({ cluster: {} }, ({ cluster }) => client.begin(cluster))
      .with({ task: {} }, async ({ task }) =>
        performTask(await harness, settings, kindOf(task), task),
      )
      .with({ search: {} }, async ({ search, seed }) =>
        searchSeed(await harness, { ...searching, seed }, search),
      )
      .exhaustive()
  const receive = (request: unknown): void => {
    if (request === STOP_SEARCH) isStopped = true
    else replied = replied.then(async () => send({ reply: await serve(request as JobRequest) }))
  }
  return { receive, close: client.close }
}

/** Serves the parent's requests until it disconnects. Returns false if this process has no such parent. */
export const serveParent = async (io: Io, options: FuzzOptions): Promise<boolean> => {
  const parent = io.joinParent((request) => server.receive(request))
  if (parent === undefined) return false
  const server = createServer({ ...io, ...parent }, options, parent.send)
  await parent.disconnected
  await server.close()
  return true
}

/** Starts a job in this process, with an adapter of its own. */
export const serveHere = (
  io: Io,
  options: FuzzOptions,
  onMessage: (message: unknown) => void,
): ProgramCopy => {
  const { receive, close } = createServer(io, options, onMessage)
  const { promise, resolve }: PromiseWithResolvers<void> = Promise.withResolvers()
  return { send: receive, disconnect: resolve, exited: promise.then(close) }
}
