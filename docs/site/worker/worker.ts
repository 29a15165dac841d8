/** The Web Worker's entry point. Checks run off the main thread to keep the page responsive. */
import { specializedFiles } from 'virtual:specialized-raft'
import { explainAction } from './ActionExplanation.ts'
import { check, type DisplayedRun, type TextFile } from './check.ts'
import type { WorkerResponse, WorkerRequest, SerializedRun } from './Client.ts'
import { createExplainer } from './Explainer.ts'
import { specializedFileOf, type SpecializedRaft } from './SpecializedRaft.ts'

const explain = createExplainer(async (options) => {
  const load = specializedFiles[specializedFileOf(options)]
  return load && (JSON.parse((await load()).json) as SpecializedRaft)
})

/** The results of the most recent check, kept to serve `explainAt` requests. */
let runs: readonly DisplayedRun[] = []
/** The ID of the most recent `check` request. */
let latestCheckId = 0

const serializeRun = ({ recent, ...run }: DisplayedRun): SerializedRun => {
  if (recent === undefined) return run
  const { attempt: _, ...data } = recent
  return { ...run, recent: data }
}

/**
 * Checks the files. If checks overlap, only the results of the latest request are kept in `runs`.
 */
const checkFiles = async (
  id: number,
  files: readonly TextFile[],
): Promise<readonly SerializedRun[]> => {
  latestCheckId = id
  const results = await check(files)
  if (latestCheckId === id) runs = results
  return results.map(serializeRun)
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
