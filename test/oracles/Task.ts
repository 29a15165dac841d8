/**
 * Runs the tasks that compare this project's results with those of an oracle (TLC or Porcupine).
 */

/** The outcome of cross-checking one subject, such as a model, a trace, or a history. */
export interface OracleComparison {
  readonly subject: string
  readonly agrees: boolean
  /** The agreed result, or a description of the disagreement. */
  readonly result: string
  /** The categories under which the summary counts this comparison. */
  readonly kinds?: readonly string[]
}

export interface Task {
  readonly name: string
  readonly run: () => Promise<readonly OracleComparison[]>
}

/** Runs up to `concurrency` tasks at once, reporting each as it ends. Returns all comparisons. */
export const runTasks = async (
  tasks: readonly Task[],
  concurrency: number,
  report: (task: Task, comparisons: readonly OracleComparison[]) => void,
): Promise<readonly OracleComparison[]> => {
  const all: OracleComparison[] = []
  let next = 0
  const work = async (): Promise<void> => {
    for (let task = tasks[next++]; task !== undefined; task = tasks[next++]) {
      const comparisons = await task.run()
      all.push(...comparisons)
      report(task, comparisons)
    }
  }
  await Promise.all(Array.from({ length: concurrency }, work))
  return all
}
