/** hashicorp/raft, which needs Go. */
import { join } from 'node:path'
import { compiled, recording, withRecorder } from './go.ts'
import type { Peer } from './Peer.ts'

const built = async (name: string): Promise<string> =>
  compiled(
    await withRecorder(join('test', 'peers', 'hashicorp'), name, '--recorder=hashicorp'),
    'tests',
    '.',
  )

/** A script of faults, whose verdict does not depend on chance. */
export const hashicorp: Peer = {
  name: 'hashicorp',
  prepare: async () => [
    {
      ...recording('hashicorp-1.8.0', await built('hashicorp'), (seed) => [
        // That test is the peer below.
        '-test.skip=Faults',
        `-seed=${String(seed)}`,
      ]),
      goTest: { flags: ['-check', '-forgetful'], passes: false, says: 'breaks TermNeverFalls' },
    },
  ],
}

/** Random faults. No seed repeats a run of this library. */
export const hashicorpFaults: Peer = {
  name: 'hashicorp-faults',
  onlyByName: true,
  prepare: async () => [
    recording('hashicorp-1.8.0-faults', await built('hashicorp-faults'), (seed, steps) => [
      '-test.run=Faults',
      `-seed=${String(seed)}`,
      `-steps=${String(steps)}`,
    ]),
  ],
}
