/** Tests `check` on a recorded group of four fixed voters, two of which commit. Requires Java and Maven. */
import { join } from 'node:path'
import test from 'ava'
import { checkFiles, failuresOf } from '../../../test/integrations/recorders/suites/CheckOutput.ts'
import { runRecorded } from '../../../test/integrations/recorders/suites/RecorderSuite.ts'
import { BUILD_ROOT, emptyDirectory } from '../../../test/integrations/recorders/suites/Tools.ts'
import { buildRecorded } from './Build.ts'

test('a commit by two of four fixed voters is suspicious, but violates no safety rule', async (t) => {
  const directory = emptyDirectory(join(BUILD_ROOT, 'traces', 'microraft-four'))
  await runRecorded(directory, [...(await buildRecorded('Four')), '4'])
  t.deepEqual((await checkFiles([directory])).map(failuresOf), [['committed-by-unusual-quorum']])
})
