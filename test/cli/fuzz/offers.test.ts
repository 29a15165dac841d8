/** Tests the list of additions that would let `fuzz` test more. */
import test from 'ava'
import type { OptionName } from '../../../src/raft/Constants.ts'
import { without } from '../../check/runs/Removals.ts'
import { slowTest } from '../../Sweep.ts'
import { basic, fuzzOn, searchOnly } from './fuzzOn.ts'

const reportWith = async (...options: readonly OptionName[]): Promise<string> => {
  const core = basic({
    options,
    show: (state) =>
      Object.fromEntries(
        Object.entries(state).filter(([name]) => !/^(readIndex|lease|heard|durable)/.test(name)),
      ),
  })
  const alone = (line: string) =>
    line.includes('"servers":["s1",') ? '{"refused":"too many"}' : core(line)
  return (await fuzzOn(alone, [...searchOnly(1), '--verbose'])).stdout
}

test('the report asks for the fields of an option only if the implementation uses it', async (t) => {
  const stdout = await reportWith('CheckQuorum', 'ReadIndex', 'LeaseRead', 'AsynchronousStorage')
  t.regex(stdout, /report .*readIndex, leaseWindow, heardFromLeader, durableIndex in "state"/)
  t.regex(stdout, /report "digest", "executed", "reads", /)
  t.notRegex(await reportWith(), /readIndex|leaseWindow|durableIndex|"reads"/)
})

test('the report asks for the variables of a read round only if the adapter numbers its rounds', async (t) => {
  const core = basic({
    options: ['CheckQuorum', 'ReadIndex', 'LeaseRead'],
    show: (state) => without(state, 'readRound', 'readIndex', 'leaseWindow', 'heardFromLeader'),
  })
  t.regex(
    (await fuzzOn(core, [...searchOnly(1), '--verbose'])).stdout,
    /report heardFromLeader in "state"/,
  )
})

slowTest(
  'the report says so if incomplete entries keep "executed" from being checked',
  async (t) => {
    const core = basic({ options: ['LeaderNoOp'], executes: true })
    const bare = (line: string) => {
      const response = JSON.parse(core(line)) as { readonly state?: object }
      const state = JSON.stringify(response.state ?? null).replaceAll(',"value":null', '')
      return JSON.stringify({
        ...response,
        ...(response.state && { state: JSON.parse(state) as object }),
      })
    }
    const hint = /report every field of each entry/
    t.regex((await fuzzOn(bare, [...searchOnly(2), '--verbose'])).stdout, hint)
    t.notRegex((await fuzzOn(core, [...searchOnly(2), '--verbose'])).stdout, hint)
  },
)
