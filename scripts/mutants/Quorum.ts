/** Mutants whose quorums are correct in a cluster of three servers with a fixed membership. */
import { none } from 'fp-ts/lib/Option.js'
import { type Configuration, stable } from '../../src/raft/Configuration.ts'
import { answerRead } from '../../src/raft/Effect.ts'
import { isQuorum } from '../../src/raft/Quorum.ts'
import { type NoParameters, type Rule, taken } from '../../src/raft/Rule.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import { configurationOf } from '../../src/raft/ServerConfiguration.ts'
import { defineMutant } from './Define.ts'
import { electedIf } from './LeaderElection.ts'
import { commitsIf } from './Membership.ts'
import type { Mutant } from './Mutant.ts'

type QuorumTest = (configuration: Configuration, servers: readonly ServerId[]) => boolean

/** Returns true if `servers` includes two voters and two new voters, or all if there are fewer. */
const hasTwoVoters: QuorumTest = ({ voters, newVoters }, servers) =>
  [voters, newVoters].every(
    (group) => group.filter((id) => servers.includes(id)).length >= Math.min(2, group.length),
  )

/** Returns a ServeRead rule that uses `isEnough` to decide whether a round is confirmed. */
const servesIf =
  (isEnough: QuorumTest): Rule<NoParameters> =>
  (constants, s) => {
    if (s.role._tag !== 'Leader') return none
    const { readRound, readIndex, readAcks } = s.role
    if (readIndex === 0 || s.lastApplied < readIndex) return none
    if (!isEnough(configurationOf(constants, s), [s.id, ...readAcks])) return none
    return taken({ ...s, role: { ...s.role, readIndex: 0 } }, [answerRead(readRound, readIndex)])
  }

export const quorumMutants: readonly Mutant[] = [
  defineMutant({
    name: 'TwoVotesElect',
    section: '5.2',
    describe: 'two votes elect a leader in a cluster of any size',
    replaces: {
      BecomeLeader: electedIf((constants, s, votes) =>
        hasTwoVoters(configurationOf(constants, s), votes),
      ),
    },
  }),
  defineMutant({
    name: 'TwoReplicasCommit',
    section: '5.3',
    options: { AsynchronousStorage: false },
    describe: 'two replicas commit an entry in a cluster of any size',
    replaces: {
      AdvanceCommitIndex: commitsIf((constants, s, replicas) =>
        hasTwoVoters(configurationOf(constants, s), replicas),
      ),
    },
  }),
  defineMutant({
    name: 'OneResponseConfirmsRead',
    section: 'D 6.4',
    options: { ReadIndex: true },
    describe: 'one response confirms a read round in a cluster of any size',
    replaces: { ServeRead: servesIf(hasTwoVoters) },
  }),
  defineMutant({
    name: 'OldVotersConfirmRead',
    section: 'D 6.4',
    options: { ReadIndex: true, JointConsensus: true },
    describe: 'in a joint configuration, a majority of C-old alone confirms a read round',
    replaces: { ServeRead: servesIf(({ voters }, servers) => isQuorum(stable(voters), servers)) },
  }),
]
