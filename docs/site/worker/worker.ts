/** The Web Worker's entry point. Checks run off the main thread to keep the page responsive. */
import { specializedFiles } from 'virtual:specialized-raft'
import { explainAction } from './ActionExplanation.ts'
import { check, type CheckRequest, type DisplayedCheck, type DisplayedRun } from './check.ts'
import type { WorkerResponse, WorkerRequest, SerializedRun } from './Client.ts'
import { createExplainer } from './Explainer.ts'
import { specializedFileOf, type SpecializedRaft } from './SpecializedRaft.ts'

const explain = createExplainer(async (options) => {
  const load = specializedFiles[specializedFileOf(options)]
  return load && (JSON.parse((await load()).json) as SpecializedRaft)
})

/** The results of the most recent check, kept to serve `explainAt` requests. */
let runs: readonly DisplayedRun[] = []

const serializeRun = ({ recent, ...run }: DisplayedRun): SerializedRun => {
  if (recent === undefined) return run
  const { attempt: _, ...data } = recent
  return { ...run, recent: data }
}

const PROGRESS_INTERVAL_MS = 100

const checkFiles = async (
  id: number,
  request: CheckRequest,
): Promise<DisplayedCheck<SerializedRun>> => {
  let reportedAt = -Infinity
  runs = []
  const results = await check(request, (progress) => {
    if (performance.now() < reportedAt + PROGRESS_INTERVAL_MS) return
    reportedAt = performance.now()
    postMessage({ id, progress } satisfies WorkerResponse)
  })
  runs = results.runs
  return { ...results, runs: runs.map(serializeRun) }
}

const dispatch = async (request: WorkerRequest): Promise<unknown> => {
  switch (request.method) {
    case 'check':
      return checkFiles(request.id, request.payload)
    case 'explain':
      return explain(request.payload)
    case 'explainAt': {
      const { run, step, tried } = request.payload
      const attempt = runs[run]?.recent?.attempt(step, tried)
      return attempt && explainAction(attempt)
    }
  }
}

const respond = async (request: WorkerRequest): Promise<WorkerResponse> => {
  const { id } = request
  try {
    return { id, value: await dispatch(request) }
  } catch (error) {
    return { id, error: String(error) }
  }
}

addEventListener('message', ({ data }: MessageEvent<WorkerRequest>) => {
  void respond(data).then((response) => {
    postMessage(response)
  })
})
