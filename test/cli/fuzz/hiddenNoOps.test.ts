/** Tests the advice for a leader that rejects a membership change by appending a no-op. */
import test from 'ava'
import { isSome } from 'fp-ts/lib/Option.js'
import { faultyCores } from '../../../scripts/mutants/faultyCores.ts'
import type { Rules } from '../../../src/raft/Actions.ts'
import { appendConfiguration } from '../../../src/raft/Membership.ts'
import type { Rule } from '../../../src/raft/Rule.ts'
import { configurationOf } from '../../../src/raft/ServerConfiguration.ts'
import { AddServer, RemoveServer } from '../../../src/raft/SingleServerChanges.ts'
import { appendEntry } from '../../../src/raft/Storage.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import { basic, fuzzOn, type Responder, traceOf, withoutCommands } from './fuzzOn.ts'

const ADVICE = /If s\d rejects a change by appending a no-op, report that entry with "value":null\./
const options = ['SingleServerChanges'] as const

const orNoOp =
  <A>(rule: Rule<A>): Rule<A> =>
  (constants, s, args) => {
    const changed = rule(constants, s, args)
    if (isSome(changed) || s.role._tag !== 'Leader') return changed
    return appendEntry(constants, s, { term: s.currentTerm, value: null })
  }

const rejectsWithNoOp: Rules = { AddServer: orNoOp(AddServer), RemoveServer: orNoOp(RemoveServer) }

const neverRejects: Rules = {
  AddServer: (constants, s, { j }) => {
    const configuration = configurationOf(constants, s)
    const voters = [...configuration.voters, j]
    return appendConfiguration(constants, s, { ...configuration, voters })
  },
}

/** Asks the sole voter s1 to add s2, and then to add s3 while that change is uncommitted. */
const overlapOn = (respond: Responder) =>
  fuzzOn(
    respond,
    ['run.ndjson', '--fail-fast'],
    traceOf(
      { servers: ['s1', 's2', 's3'], initialVoters: ['s1'], options },
      { server: 's1', action: 'Timeout' },
      { server: 's1', action: 'ClientRequest', args: { v: 'x' } },
      { server: 's1', action: 'AddServer', args: { j: 's2' } },
      { server: 's1', action: 'AddServer', args: { j: 's3' }, note: { forbidden: true } },
    ),
  )

/** Returns an adapter that reports a no-op with `field` in place of its null value. */
const hiding = (field: string, show = (state: ObservedState) => state): Responder => {
  const core = basic({ options, rules: rejectsWithNoOp, show })
  return (line) => core(line).replaceAll(',"value":null', field)
}

const lastEntryOnly = ({ log = [], ...state }: ObservedState): ObservedState => ({
  ...state,
  logTail: { from: Math.max(log.length, 1), entries: log.slice(-1) },
})

test('a no-op that shows its null value passes', async (t) => {
  const { code, stdout } = await overlapOn(basic({ options, rules: rejectsWithNoOp }))
  t.is(code, 0, stdout)
})

const HIDDEN: Readonly<Record<string, () => Responder>> = {
  'has no value': () => hiding(''),
  'has an empty value': () => hiding(',"value":""'),
  'is the only entry in logTail': () => hiding('', lastEntryOnly),
  'is in a log that shows only terms': () => hiding('', withoutCommands),
}

for (const [name, adapter] of Object.entries(HIDDEN))
  test(`the finding says how to report a no-op that ${name}`, async (t) => {
    const { code, stdout } = await overlapOn(adapter())
    t.is(code, 1)
    t.regex(stdout, ADVICE)
  })

test('the advice is not given if the entry or the state shows a second change', async (t) => {
  const configurationOnly = (state: ObservedState): ObservedState => {
    const { configuration } = state.log?.findLast((entry) => entry.configuration) ?? {}
    return { ...withoutCommands(state), ...(configuration && { configuration }) }
  }
  for (const show of [(state: ObservedState) => state, configurationOnly]) {
    const { code, stdout } = await overlapOn(basic({ options, rules: neverRejects, show }))
    t.is(code, 1)
    t.notRegex(stdout, ADVICE)
  }
})

for (const name of [
  'MembershipChangeBeforeCommitInTerm',
  'ServerRemovedDuringAChange',
  'ServerRemovedDuringAnAddition',
])
  test(`the gallery test ${name} says how to report a no-op`, async (t) => {
    const given = traceOf({ servers: ['s1'], note: { gallery: name } }, { server: 's1' })
    const hidden = await fuzzOn(hiding(''), ['run.ndjson'], given)
    t.is(hidden.code, 1)
    t.regex(hidden.stdout, ADVICE)
    const shown = await fuzzOn(basic({ options, rules: rejectsWithNoOp }), ['run.ndjson'], given)
    t.is(shown.code, 0, shown.stdout)
  })

test('the advice is not given for a known bug that follows a legal change', async (t) => {
  const name = 'LeaderStepsDownBeforeRemovalCommits'
  const { core } = faultyCores.find(({ bug }) => bug === name) ?? {}
  const given = traceOf({ servers: ['s1'], note: { gallery: name } }, { server: 's1' })
  const respond = basic({ ...core, options, show: withoutCommands })
  const { stdout } = await fuzzOn(respond, ['run.ndjson'], given)
  t.regex(stdout, /known bug LeaderStepsDownBeforeRemovalCommits/)
  t.notRegex(stdout, ADVICE)
})
