import test from 'ava'
import { nodeIo } from '../../../src/cli/io/nodeIo.ts'
import { main } from '../../../src/cli/program.ts'
import { specIo } from '../specIo.ts'

const { isFile } = nodeIo()

/**
 * Each case has a command line, an exit code, and the expected output. `@` is the model directory.
 */
const cases = [
  ['@Stuck -deadlock -workers auto -cleanup -metadir m', 0, /No violation[^]*is single-threaded/],
  ['-config FaultsAssumption @Faults', 10, /ASSUME is false/],
  ['@Stuck.tla', 11, /Deadlock/],
  ['-config @Jugs.cfg @Jugs.tla', 12, /NotFour/],
  ['@Door', 13, /GetsIn/],
  ['-config FaultsAssertion @Faults', 14, /assertion failed/],
  ['-config FaultsEvaluation @Faults', 75, /Evaluation failed/],
  ['-config Jugs @None', 150, /None.tla: no such file/],
  ['-config Door @Stuck', 151, /is not defined in module/],
  ['-simulate num=3 -depth 2 -seed -1 @Jugs', 0, /3 random runs[^]*depth 2 .*seed 4294967295/],
  ['-simulate @Jugs', 1, /for -simulate; expected num=N/],
  ['-continue @Jugs', 1, /-continue is not supported/],
  ['-deadlock', 1, /expected exactly one module/],
] as const

for (const [line, exit, expected] of cases)
  test(`tlc ${line} exits with code ${exit}`, async (t) => {
    const { io, stdout, stderr } = specIo({}, { isFile })
    const code = await main(
      ['tlc', ...line.replaceAll('@', 'test/tla/explore/models/').split(' ')],
      io,
    )
    t.regex(stdout() + stderr(), expected)
    t.is(code, exit)
  })
