/** Tests the recorder for raft-rs with kills and replayed logs. Requires Cargo. */
import {
  endings,
  type RecorderSuite,
} from '../../../test/integrations/recorders/suites/RecorderSuite.ts'
import { cargoBuild } from '../runner/Tools.ts'
import { forgetting } from './forgetting.ts'

/**
 * With seed 2, a lost step learns a commit index from a vote request. With seeds 5 and 20, a kill loses
 * the line on which the leader appends a membership change.
 */
const SEEDS = [2, 5, 20]
/** With this seed, a membership change is committed at an index at which the servers reject it. */
const REJECTING_SEED = 6

export const raftRsRecorder: RecorderSuite = {
  name: 'raft-rs',
  prepare: async () => {
    const program = await cargoBuild('raft-rs', 'kills')
    const args = (seed: number) => [program, String(seed), '400']
    const scenarios = {
      ...Object.fromEntries(SEEDS.map((seed) => [`kills-${seed}`, { args: args(seed) }])),
      rejection: { args: ['USES=rejection', ...args(REJECTING_SEED)] },
      'partial-rejection': {
        args: [program, 'partial-rejection'],
        inconclusive: /rejects in part/,
      },
      batching: { args: ['USES=batch_append', ...args(2)] },
      // `try_batching` adds entries to an empty request whose prevLogIndex does not precede them.
      'misplaced-batch': { args: ['USES=batch_append', ...args(4)], violates: 'LogMatching' },
      ...endings((ending) => [program, ending]),
      ...forgetting((what) => [...args(1), what]),
    }
    return [
      {
        name: 'raft-rs-recorder',
        scenarios,
        features: { 'a rejected change': /"rejectedChanges"/ },
      },
    ]
  },
}
