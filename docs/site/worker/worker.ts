/** The Web Worker's entry point. Checks run off the main thread to keep the page responsive. */
import { check, type DisplayedRun, type TextFile } from './check.ts'
import { conjuncts, serializeConjunct } from './conjuncts.ts'
import type { WorkerResponse, WorkerRequest, SerializedRun } from './client.ts'

/** The results of the most recent check, kept to serve `conjunctsAt` requests. */
let runs: readonly DisplayedRun[] = []
/** The ID of the most recent `check` request. */
let latestCheckId = 0

const serializeRun = ({ recent, ...run }: DisplayedRun): SerializedRun => {
  if (recent === undefined) return run
  const { conjuncts: _, ...data } = recent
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
    case 'conjuncts':
      return conjuncts(request.payload)
    case 'conjunctsAt': {
      const { run, step, tried } = request.payload
      return runs[run]?.recent?.conjuncts(step, tried).map(serializeConjunct)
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
