/** The run in the address bar: whoever has a link sees the run, and the way back leads to the one before. */
import type { Either } from 'fp-ts/lib/Either.js'
import { onBeforeUnmount, onMounted } from 'vue'
import type { Run } from '../../../../src/sim/scenario/Run.ts'
import { fragmentOf, runAt } from '../Address.ts'
import { scenarioNamed } from './scenarios.ts'

/** @param open gets the run of the address, whenever that names another one; null: it names none */
export const useAddress = (open: (run: Either<string, Run> | null) => void): void => {
  const read = (): void => {
    void runAt(location.hash, scenarioNamed).then(open)
  }
  onMounted(() => {
    addEventListener('hashchange', read)
    if (location.hash !== '') read()
  })
  onBeforeUnmount(() => {
    removeEventListener('hashchange', read)
  })
}

/** @param isAnother it does not go on with the one before, so that the way back leads there */
export const writeAddress = (run: Run, isAnother: boolean): void => {
  const to = `#${fragmentOf(run)}`
  if (isAnother) history.pushState(null, '', to)
  else history.replaceState(history.state, '', to)
}

export const clearAddress = (): void => {
  history.pushState(null, '', location.pathname)
}
