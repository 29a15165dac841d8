/** Replaces `tinypool` in the executable, so that `conform` runs on the main thread. */
import { compareInWorker } from '../../src/cli/conform/ConformWorker.ts'

export const Tinypool = function () {
  return { run: compareInWorker, destroy: () => Promise.resolve() }
}
