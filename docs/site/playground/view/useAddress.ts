/** Keeps the current run in the URL fragment, so that links and the Back button work. */
import type { Either } from 'fp-ts/lib/Either.js'
import { onBeforeUnmount, onMounted } from 'vue'
import type { ScenarioRun } from '../../scenario/Run.ts'
import { fragmentOf, runAt } from '../Address.ts'
import { loadScenario } from './Scenarios.ts'

/**
 * Calls `open` with the run in the URL, on mount if there is a fragment and whenever the user
 * navigates to another fragment. The argument is null if the fragment does not describe a run.
 */
export const useAddress = (open: (run: Either<string, ScenarioRun> | null) => void): void => {
  const read = (): void => {
    void runAt(location.hash, loadScenario).then(open)
  }
  onMounted(() => {
    addEventListener('hashchange', read)
    if (location.hash !== '') read()
  })
  onBeforeUnmount(() => {
    removeEventListener('hashchange', read)
  })
}

/** Writes a run to the URL. If `isFork` is true, the Back button returns to the previous run. */
export const writeAddress = (run: ScenarioRun, isFork: boolean): void => {
  const to = `#${fragmentOf(run)}`
  if (isFork) history.pushState(null, '', to)
  else history.replaceState(history.state, '', to)
}

export const clearAddress = (): void => {
  history.pushState(null, '', location.pathname)
}
