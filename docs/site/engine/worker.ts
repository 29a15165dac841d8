/** The engine, beside the page, so that nothing there waits for it. */
import { check, type CheckedRun, type TextFile } from './check.ts'
import { conjuncts, shownConjunct } from './conjuncts.ts'
import type { Answer, Question, ShownRun } from './Engine.ts'

/** Those last checked, to be asked about their lines. */
let runs: readonly CheckedRun[] = []
/** The number of the question that asked for them. */
let latest = 0

const asData = ({ recent, ...run }: CheckedRun): ShownRun => {
  if (recent === undefined) return run
  const { conjuncts: _, ...data } = recent
  return { ...run, recent: data }
}

/** Of several that are checked at once, the last one asked for is looked into. */
const checked = async (id: number, files: readonly TextFile[]): Promise<readonly ShownRun[]> => {
  latest = id
  const found = await check(files)
  if (latest === id) runs = found
  return found.map(asData)
}

const valueOf = async (question: Question): Promise<unknown> => {
  switch (question.ask) {
    case 'check':
      return checked(question.id, question.of)
    case 'conjuncts':
      return conjuncts(question.of)
    case 'conjunctsAt': {
      const { run, step, tried } = question.of
      return runs[run]?.recent?.conjuncts(step, tried).map(shownConjunct)
    }
  }
}

const answer = async (question: Question): Promise<Answer> => {
  const { id } = question
  try {
    return { id, value: await valueOf(question) }
  } catch (error) {
    return { id, error: String(error) }
  }
}

addEventListener('message', ({ data }: MessageEvent<Question>) => {
  void answer(data).then((given) => {
    postMessage(given)
  })
})
