/** Checks the test of a change that overlaps an addition, on Rafts with and without learners. */
import test from 'ava'
import { none } from 'fp-ts/lib/Option.js'
import { type FaultyCore, faultyCores } from '../../../scripts/mutants/faultyCores.ts'
import type { Rules } from '../../../src/raft/Actions.ts'
import { latestConfigurationIndex } from '../../../src/raft/Log.ts'
import { appendConfiguration } from '../../../src/raft/Membership.ts'
import type { Server } from '../../../src/raft/Server.ts'
import { configurationOf, configurationUpTo } from '../../../src/raft/ServerConfiguration.ts'
import { AddServer, RemoveServer } from '../../../src/raft/SingleServerChanges.ts'
import { FIXED_CORES } from '../FixedCores.ts'
import { coreSubject, outcomesFor } from './coreSubject.ts'

const ADDITION = 'ServerRemovedDuringAnAddition'

const faultyRemoval =
  faultyCores.find(({ bug }) => bug === ADDITION)?.core.rules?.RemoveServer ?? RemoveServer

const CORES = FIXED_CORES.filter(({ options }) => options.includes('SingleServerChanges'))

/** Returns the distinct outcomes of a test on the cores, with some of their rules replaced. */
const outcomesWith = async (rules: Rules, bug = ADDITION, cores = CORES) => {
  const outcomes = new Set<string>()
  for (const core of cores) {
    const subject = coreSubject({ ...core, grain: 'step', rules }, core.options)
    outcomes.add(String(await outcomesFor(subject, bug)))
  }
  return [...outcomes]
}

test('a leader that forgets only an uncommitted promotion is affected', async (t) => {
  const rules: Rules = {
    RemoveServer: (constants, s, argument) => {
      const { learners } = configurationUpTo(s, latestConfigurationIndex(s.log) - 1)
      return (learners.length > 0 ? faultyRemoval : RemoveServer)(constants, s, argument)
    },
  }
  t.deepEqual(await outcomesWith(rules), ['affected'])
  t.deepEqual(await outcomesWith(rules, 'ServerRemovedDuringAChange'), ['not affected'])
  t.deepEqual(await outcomesWith({}), ['not affected'])
})

test('a leader without learners that forgets an uncommitted addition is affected', async (t) => {
  // With CatchUp, the core adds no voter that is not a learner.
  const cores = CORES.filter(({ options }) => !options.includes('CatchUp'))
  const correct: Rules = { AddLearner: () => none }
  const faulty = { ...correct, RemoveServer: faultyRemoval }
  t.deepEqual(await outcomesWith(faulty, ADDITION, cores), ['affected'])
  t.deepEqual(await outcomesWith(correct, ADDITION, cores), ['not affected'])
})

test('a leader that promotes its learners by itself is not tested', async (t) => {
  const rules: Rules = {
    AddLearner: AddServer,
    // The request for a promotion is then redundant, and the leader may repeat its configuration.
    AddServer: (constants, s) => appendConfiguration(constants, s, configurationOf(constants, s)),
  }
  t.deepEqual(await outcomesFor(coreSubject({ rules }), ADDITION), [
    'the test needs s4 to remain a learner, but s1 may have made it a voter',
  ])
})

test('the tests that add a voter also run if the voter must first be a learner', async (t) => {
  const isStranger = (s: Server, j: string): boolean => {
    const { voters, learners } = configurationUpTo(s, s.log.length)
    return !voters.includes(j) && !learners.includes(j)
  }
  const learnersFirst = ({ rules = {}, ...core }: FaultyCore = {}) =>
    coreSubject({
      ...core,
      rules: {
        ...rules,
        AddServer: (constants, s, args) =>
          isStranger(s, args.j) ? none : AddServer(constants, s, args),
      },
    })
  for (const name of [
    'ApplyRestoresOlderConfiguration',
    'UncommittedConfigurationIgnored',
    'ReadQuorumOfEarlierSize',
  ]) {
    const { core } = faultyCores.find(({ bug }) => bug === name) ?? {}
    t.deepEqual(await outcomesFor(learnersFirst(), name), ['not affected'], name)
    t.deepEqual(await outcomesFor(learnersFirst(core), name), ['affected'], name)
  }
})
