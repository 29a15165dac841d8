/** Tests the list of additions that would let `fuzz` test more. */
import test from 'ava'
import type { OptionName } from '../../../src/raft/Constants.ts'
import { basic, fuzzOn, searchOnly } from './fuzzOn.ts'

const reportWith = async (...options: readonly OptionName[]): Promise<string> => {
  const core = basic({
    options,
    show: (state) =>
      Object.fromEntries(
        Object.entries(state).filter(([name]) => !/^(read|lease|heard|durable)/.test(name)),
      ),
  })
  const alone = (line: string) =>
    line.includes('"servers":["s1",') ? '{"refused":"too many"}' : core(line)
  return (await fuzzOn(alone, searchOnly(1))).stdout
}

test('the report asks for the fields of an option only if the implementation uses it', async (t) => {
  const stdout = await reportWith('CheckQuorum', 'ReadIndex', 'LeaseRead', 'AsynchronousStorage')
  t.regex(stdout, /report .*readIndex, leaseWindow, heardFromLeader, durableIndex in "state"/)
  t.regex(stdout, /report "digest", "executed", "reads", /)
  t.notRegex(await reportWith(), /readIndex|leaseWindow|durableIndex|"reads"/)
})
