/** Mutants of the transitions between configurations (§6, dissertation §4.1). */
import { isSome, none } from 'fp-ts/lib/Option.js'
import {
  type Configuration,
  isJoint,
  isVoter,
  stable,
  withoutServers,
  withServer,
} from '../../src/raft/Configuration.ts'
import { ApplyEntry } from '../../src/raft/Commitment.ts'
import { AppendNewConfiguration, ChangeConfiguration } from '../../src/raft/JointConsensus.ts'
import { latestConfigurationIndex, termAt } from '../../src/raft/Log.ts'
import { appendConfiguration, latestIsCommitted } from '../../src/raft/Membership.ts'
import { Restart } from '../../src/raft/Restart.ts'
import type { Rule } from '../../src/raft/Rule.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import type { Server } from '../../src/raft/Server.ts'
import { configurationOf, configurationUpTo } from '../../src/raft/ServerConfiguration.ts'
import { AddServer, RemoveServer } from '../../src/raft/SingleServerChanges.ts'
import { defineMutant } from './Define.ts'
import type { Mutant } from './Mutant.ts'
import {
  mapStep,
  withOptions,
  withAlteredState,
  onlyIf,
  withEffects,
  withoutPersist,
} from './Patch.ts'

type OfServer = Rule<{ readonly j: ServerId }>
type Change = (configuration: Configuration, j: ServerId) => Configuration

const addVoter: Change = (configuration, j) => ({
  ...configuration,
  voters: withServer(configuration.voters, j),
  learners: withoutServers(configuration.learners, [j]),
})

const removeVoter: Change = (configuration, j) => ({
  ...configuration,
  voters: withoutServers(configuration.voters, [j]),
})

const isLeading = (s: Server): boolean => s.role._tag === 'Leader' && s.role.transferTarget === null

/** Returns a rule for a single-server change, with `may` as the condition for starting it. */
const singleServerChange =
  (change: Change, may: (constants: Constants, s: Server) => boolean): OfServer =>
  (constants, s, { j }) => {
    if (!constants.options.SingleServerChanges) return none
    const configuration = configurationOf(constants, s)
    const next = change(configuration, j)
    const changes = next.voters.length !== configuration.voters.length && next.voters.length > 0
    return isLeading(s) && isVoter(configuration, s.id) && changes && may(constants, s)
      ? appendConfiguration(constants, s, next)
      : none
  }

const singleServer = { SingleServerChanges: true }

const singleServers: readonly Mutant[] = [
  defineMutant({
    name: 'ServerAddedBeforeCommitInTerm',
    catalogNumber: 33,
    describe: 'a leader adds a server before it has committed an entry from its own term',
    section: 'D 4.1',
    options: singleServer,
    replaces: { AddServer: singleServerChange(addVoter, latestIsCommitted) },
  }),
  defineMutant({
    name: 'ServerRemovedBeforeCommitInTerm',
    catalogNumber: 33,
    section: 'D 4.1',
    options: singleServer,
    describe: 'a leader removes a server before it has committed an entry from its own term',
    replaces: { RemoveServer: singleServerChange(removeVoter, latestIsCommitted) },
  }),
  defineMutant({
    name: 'ServerRemovedDuringAChange',
    catalogNumber: 35,
    section: 'D 4.1',
    options: singleServer,
    describe: 'a leader removes a server while another membership change is uncommitted',
    replaces: {
      RemoveServer: singleServerChange(
        removeVoter,
        (_constants, s) => termAt(s.log, s.commitIndex) === s.currentTerm,
      ),
    },
  }),
  defineMutant({
    name: 'LastVoterRemoved',
    section: 'D 4.1',
    options: singleServer,
    describe: 'a leader removes the last voter, so the cluster can never commit again',
    replaces: {
      RemoveServer: (constants, s, argument) => {
        const { voters } = configurationOf(constants, s)
        const may =
          constants.options.SingleServerChanges &&
          latestIsCommitted(constants, s) &&
          termAt(s.log, s.commitIndex) === s.currentTerm
        return isLeading(s) && may && voters.length === 1 && voters[0] === argument.j
          ? appendConfiguration(constants, s, { ...configurationOf(constants, s), voters: [] })
          : RemoveServer(constants, s, argument)
      },
    },
  }),
]

const joint = { JointConsensus: true }
const catchUp = { JointConsensus: true, CatchUp: true }

/** Returns the configuration that precedes the latest one in the log. */
const configurationBefore = (s: Server): Configuration =>
  configurationUpTo(s, latestConfigurationIndex(s.log) - 1)

const jointConsensus: readonly Mutant[] = [
  defineMutant({
    name: 'InheritedJointConfigurationNeverLeft',
    catalogNumber: 36,
    describe: 'a leader does not complete a membership change that an earlier leader started',
    section: '6',
    options: joint,
    replaces: {
      AppendNewConfiguration: onlyIf(
        AppendNewConfiguration,
        ({ log, currentTerm }) => termAt(log, latestConfigurationIndex(log)) === currentTerm,
      ),
    },
  }),
  defineMutant({
    name: 'NewConfigurationAppendedTwice',
    catalogNumber: 36,
    describe: 'a leader appends C-new twice',
    section: '6',
    options: joint,
    replaces: {
      AppendNewConfiguration: (constants, s, argument) => {
        const before = configurationBefore(s)
        return isLeading(s) && !latestIsCommitted(constants, s) && isJoint(before)
          ? appendConfiguration(constants, s, stable(before.newVoters))
          : AppendNewConfiguration(constants, s, argument)
      },
    },
  }),
  defineMutant({
    name: 'NewConfigurationBeforeJointCommits',
    catalogNumber: 36,
    section: '6',
    options: joint,
    describe: 'a leader appends C-new before C-old,new is committed',
    replaces: {
      AppendNewConfiguration: withAlteredState(
        AppendNewConfiguration,
        (s) => ({ ...s, commitIndex: s.log.length }),
        ({ commitIndex }) => ({ commitIndex }),
      ),
    },
  }),
  defineMutant({
    name: 'NoJointConfiguration',
    catalogNumber: 36,
    section: '6',
    options: joint,
    describe: 'the cluster switches directly from C-old to C-new',
    replaces: {
      ChangeConfiguration: (constants, s, argument) =>
        isSome(ChangeConfiguration(constants, s, argument))
          ? appendConfiguration(constants, s, stable(argument.newVoters))
          : none,
    },
  }),
  defineMutant({
    name: 'OverlappingMembershipChanges',
    catalogNumber: 35,
    section: '6',
    options: joint,
    describe: 'a leader starts a membership change while another is uncommitted',
    replaces: {
      ChangeConfiguration: withAlteredState(
        ChangeConfiguration,
        (s) => ({ ...s, commitIndex: s.log.length }),
        ({ commitIndex }) => ({ commitIndex }),
      ),
    },
  }),
  defineMutant({
    name: 'VotersNeedNotCatchUp',
    catalogNumber: 41,
    section: 'D 4.2',
    options: catchUp,
    describe: 'servers become voters without completing a catch-up round',
    replaces: { ChangeConfiguration: withOptions(ChangeConfiguration, { CatchUp: false }) },
  }),
  defineMutant({
    name: 'ServerAddedBeforeItHasCaughtUp',
    catalogNumber: 41,
    section: 'D 4.2',
    options: { SingleServerChanges: true, CatchUp: true },
    describe: 'a leader adds a server that has not completed a catch-up round',
    replaces: { AddServer: withOptions(AddServer, { CatchUp: false }) },
  }),
  defineMutant({
    name: 'PromotedAtCatchUpStart',
    catalogNumber: 41,
    section: 'D 4.2',
    options: catchUp,
    describe: 'a server becomes a voter as soon as its catch-up round starts',
    replaces: {
      ChangeConfiguration: withAlteredState(
        ChangeConfiguration,
        (s) =>
          s.role._tag === 'Leader' ? { ...s, role: { ...s.role, matchIndex: s.role.roundEnd } } : s,
        ({ role }) => ({ role }),
      ),
    },
  }),
]

const durable: readonly Mutant[] = [
  defineMutant({
    name: 'NewConfigurationNotOnDisk',
    section: '6',
    options: joint,
    describe: 'a leader uses C-new without persisting it',
    replaces: { AppendNewConfiguration: withEffects(AppendNewConfiguration, withoutPersist) },
  }),
  defineMutant({
    name: 'LastAppliedNotOnDisk',
    section: 'D 4.1',
    options: { ...joint, ConfigurationAppliedLate: true },
    describe: 'a server uses an applied configuration without persisting lastApplied',
    replaces: { ApplyEntry: withEffects(ApplyEntry, withoutPersist) },
  }),
  defineMutant({
    name: 'LastAppliedForgottenAtRestart',
    section: 'D 4.1',
    options: { ...joint, ConfigurationAppliedLate: true },
    describe: 'a server that uses its applied configuration resets lastApplied on restart',
    replaces: {
      Restart: mapStep(Restart, ({ server, effects }) => ({
        server: { ...server, commitIndex: 0, lastApplied: 0 },
        effects,
      })),
    },
  }),
  defineMutant({
    name: 'ConfigurationCommitForgottenAtRestart',
    catalogNumber: 58,
    section: 'D 4.1',
    options: { ...joint, ConfigurationAppliedLate: true },
    describe: 'on restart, a server forgets that an unapplied configuration is committed',
    replaces: {
      Restart: mapStep(Restart, ({ server, effects }) => ({
        server: { ...server, commitIndex: server.lastApplied },
        effects,
      })),
    },
  }),
]

export const changeMutants: readonly Mutant[] = [...singleServers, ...jointConsensus, ...durable]
