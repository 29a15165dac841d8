/**
 * Pins the verdict of every public trace and of the mutants' runs, so that a change to
 * the checker cannot quietly let a bug pass. If a verdict is meant to change, update the pins, and
 * explain each line of their diff in the commit message:
 *
 *     UPDATE_VERDICTS=1 npm test -- test/check/verdicts
 */
import test from 'ava'
import { mutantRuns } from './mutantRuns.ts'
import { assertPinned, runsBelow } from './PinnedVerdicts.ts'

const DIRECTORIES = [
  'traces',
  'test/check',
  'test/cli',
  'test/integrations',
  'test/progress',
  'test/trace',
]

test.serial('the traces in the repository keep their verdicts', (t) =>
  assertPinned(t, 'test/check/verdicts/traces.txt', DIRECTORIES.flatMap(runsBelow)),
)

test.serial("the mutants' runs keep their verdicts", (t) =>
  assertPinned(t, 'test/check/verdicts/mutants.txt', mutantRuns()),
)
