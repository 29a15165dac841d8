/** Porcupine, built with Go once: it says whether a history of clients is linearisable. */
import { mkdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { type Operation, operationText } from '../../src/sim/History.ts'
import { run } from '../../scripts/running/Process.ts'

export type Verdict = 'linearizable' | 'not linearizable' | 'undecided'

const VERDICTS: readonly Verdict[] = ['linearizable', 'not linearizable', 'undecided']

const verdictIn = (text: string): Verdict => {
  const said = /^\{"verdict":"([a-z ]+)"/.exec(text)?.[1]
  const verdict = VERDICTS.find((known) => known === said)
  if (verdict === undefined) throw new Error(`Porcupine's answer is no verdict: ${text}`)
  return verdict
}

const PROGRAM = resolve('.judge', 'linearizability')

/** Whether there is Go on this machine. */
export const hasGo = async (): Promise<boolean> => {
  try {
    return (await run('go', ['version'])).status === 0
  } catch {
    return false
  }
}

/** Builds the program, or finds that it is built. */
export const porcupine = async (): Promise<(history: readonly Operation[]) => Promise<Verdict>> => {
  if (!(await hasGo())) throw new Error('there is no Go to build Porcupine with; install Go 1.22')
  mkdirSync('.judge', { recursive: true })
  const folder = join('test', 'oracles', 'linearizability')
  const built = await run('go', ['-C', folder, 'build', '-o', PROGRAM, '.'])
  if (built.status !== 0) throw new Error(`Go could not build ${folder}:\n${built.output}`)
  return async (history) => {
    const lines = history.map((operation) => `${operationText(operation)}\n`).join('')
    const ended = await run(PROGRAM, [], lines)
    if (ended.status !== 0) throw new Error(`Porcupine refused a history: ${ended.output}`)
    return verdictIn(ended.stdout)
  }
}
