/** Mutants of crash recovery (§5.5). */
import { diskOf, initialServer, recover } from '../../src/raft/Disk.ts'
import { Restart } from '../../src/raft/Restart.ts'
import { taken } from '../../src/raft/Rule.ts'
import { defineMutant } from './Define.ts'
import type { Mutant } from './Mutant.ts'
import { mapStep, withRole } from './Patch.ts'

export const restartMutants: readonly Mutant[] = [
  defineMutant({
    name: 'WipedServerRejoins',
    catalogNumber: 55,
    describe: 'a server loses all its persistent state and rejoins under its old ID',
    section: '5.5',
    replaces: { Restart: (constants, s) => taken(initialServer(constants, s.id), []) },
  }),
  defineMutant({
    name: 'VoteForgottenAtRestart',
    catalogNumber: 8,
    section: '5.5',
    describe: 'a server loses votedFor when it restarts',
    replaces: {
      Restart: (constants, s) =>
        taken(recover(constants, s.id, { ...diskOf(constants, s), votedFor: null }), []),
    },
  }),
  defineMutant({
    name: 'TermForgottenAtRestart',
    catalogNumber: 8,
    section: '5.5',
    describe: 'a server restarts in term 0 but keeps votedFor and its log',
    replaces: {
      Restart: (constants, s) =>
        taken(recover(constants, s.id, { ...diskOf(constants, s), currentTerm: 0 }), []),
    },
  }),
  defineMutant({
    name: 'LeaderRestartsAsLeader',
    section: '5.5',
    describe: 'a leader is still the leader after it restarts',
    replaces: {
      Restart: mapStep(Restart, (step, { role }) =>
        role._tag === 'Leader' ? withRole(step, role) : step,
      ),
    },
  }),
  defineMutant({
    name: 'RestartKeepsLastAppliedWithoutState',
    catalogNumber: 46,
    section: '5.5',
    describe: 'lastApplied survives a restart, but the state machine does not',
    replaces: {
      Restart: mapStep(Restart, ({ server, effects }, { commitIndex, lastApplied }) => ({
        server: { ...server, commitIndex, lastApplied },
        effects,
      })),
    },
  }),
]
