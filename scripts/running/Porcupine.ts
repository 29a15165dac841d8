/** Builds and runs the Go program that checks histories for linearizability with Porcupine. */
import { mkdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { type ClientOperation, formatOperation } from '../../src/sim/History.ts'
import { run } from './Process.ts'

export type LinearizabilityVerdict = 'linearizable' | 'not linearizable' | 'inconclusive'

const VERDICTS: readonly LinearizabilityVerdict[] = [
  'linearizable',
  'not linearizable',
  'inconclusive',
]

const parseVerdict = (text: string): LinearizabilityVerdict => {
  const reported = /^\{"verdict":"([a-z ]+)"/.exec(text)?.[1]
  const verdict = VERDICTS.find((known) => known === reported)
  if (verdict === undefined) throw new Error(`expected a verdict from Porcupine, but got: ${text}`)
  return verdict
}

const PROGRAM = resolve('.judge', 'linearizability')

/** Returns true if the `go` command is available. */
export const hasGo = async (): Promise<boolean> => {
  try {
    return (await run('go', ['version'])).status === 0
  } catch {
    return false
  }
}

/**
 * Builds the linearizability checker and returns a function that runs it on a history.
 *
 * @throws Error if Go is not installed or the build fails
 */
export const buildPorcupine = async (): Promise<
  (history: readonly ClientOperation[]) => Promise<LinearizabilityVerdict>
> => {
  if (!(await hasGo())) throw new Error('Go is required to build Porcupine; install Go 1.27')
  mkdirSync('.judge', { recursive: true })
  const directory = join('scripts', 'running', 'linearizability')
  const built = await run('go', ['-C', directory, 'build', '-o', PROGRAM, '.'])
  if (built.status !== 0) throw new Error(`go build failed in ${directory}:\n${built.output}`)
  return async (history) => {
    const lines = history.map((operation) => `${formatOperation(operation)}\n`).join('')
    const ended = await run(PROGRAM, [], lines)
    if (ended.status !== 0) throw new Error(`Porcupine could not check a history: ${ended.output}`)
    return parseVerdict(ended.stdout)
  }
}
