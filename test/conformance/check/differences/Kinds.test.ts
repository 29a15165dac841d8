/** To accept what right systems do is not to accept the bugs that look like it. */
import test from 'ava'
import { checkTrace } from '../../../../src/report/checkTrace.ts'
import { headerOf } from '../../../../src/sim/Simulation.ts'
import { configOf, linesOf } from '../../../mutants/hunt.ts'
import { mutants } from '../../../mutants/mutants.ts'

for (const [name, accepted, reported] of [
  [
    'AcknowledgesItsLastIndex',
    'AppendEntriesResponse.matchIndex',
    'AppendEntriesResponse.Acknowledged',
  ],
  ['PreVoteForAnyLog', 'PreVoteResponse.voteGranted', 'PreVoteResponse.UpToDate'],
  ['ElectionWithoutPreVotes', 'BecomeCandidate.servers', 'BecomeCandidate.voteGranted'],
  ['PreVoteRefusalCounts', 'BecomeCandidate.servers', 'BecomeCandidate.voteGranted'],
] as const)
  test(`${name} is found though ${accepted} is accepted`, async (t) => {
    const mutant = mutants.find((one) => one.name === name) ?? t.fail('no such mutant')
    const config = configOf(3, mutant)
    const header = { ...headerOf(config, { name }), accept: [accepted] }
    const lines = [header, ...linesOf(config, mutant.replaces)]
    const { explanation } = await checkTrace(lines.map((line) => JSON.stringify(line)).join('\n'))
    t.true(explanation.includes(`"accept":["${reported}"]`), explanation)
  })
