/** Tests how the options of `explore` interact with a model's configuration and TLC operators. */
import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { memoryIo } from '../memoryIo.ts'

const M = String.raw`---- MODULE M ----
EXTENDS Naturals, TLC
VARIABLE x
ASSUME TLCSet(1, 0) /\ TLCGet("config").worker = 1
Init == x = 1
Up == x < 4 /\ x' = x + 1
Tree == x' \in {2 * x, 2 * x + 1}
Level == TLCGet("level")
Counted == x < 4 /\ x' = Level + 1 /\ Level' = x' /\ TLCSet(1, TLCGet(1) + 1)
AtLevel == x = Level
Thrice == TLCGet(1) = 3 /\ TLCGet("stats").diameter = 4
Small == x < 1000000
Ends == []Small /\ <>(x = 4)
Unset == TLCGet(2)
Unknown == TLCGet("constructor")
Exit == TLCSet("exit", TRUE)
Deep == <>(Level = 3)
====`

const runExplore = async (config: string, args: string) => {
  const { io, stdout, stderr } = memoryIo({ 'm/M.tla': M, 'm/M.cfg': `INIT Init NEXT ${config}` })
  const code = await main(`explore m/M.cfg ${args}`.trim().split(' '), io)
  return { code, output: stdout() + stderr() }
}

const NO_DEADLOCK = '--no-check-deadlock'

const cases = [
  ['Up', '', 1, /Deadlock/],
  ['Up', NO_DEADLOCK, 0, /No violation/],
  ['Up CHECK_DEADLOCK FALSE', '--check-deadlock', 1, /Deadlock/],
  ['Up PROPERTY Ends', NO_DEADLOCK, 1, /stutters in state 1 forever/],
  [
    'Up PROPERTY Ends',
    `${NO_DEADLOCK} --no-temporal`,
    0,
    /NOT CHECKED \(skipped on request\): .* in Ends/,
  ],
  ['Up PROPERTY Ends', `${NO_DEADLOCK} --no-temporal --json`, 0, /"leftOut": \[\s*"Ends"/],
  ['Counted INVARIANT AtLevel POSTCONDITION Thrice', NO_DEADLOCK, 0, /4 distinct/],
  ['Up POSTCONDITION Thrice', NO_DEADLOCK, 1, /M.cfg:1:33: this POSTCONDITION is false/],
  ['Up POSTCONDITION Small', NO_DEADLOCK, 2, /highest level allowed is constant/],
  ['Up INVARIANT Unset', '', 2, /was evaluated before TLCSet/],
  ['Up INVARIANT Unknown', '', 2, /TLCGet\("constructor"\) is not supported/],
  ['Up INVARIANT Exit', '', 2, /TLCSet\("exit", \.\.\.\) is not supported/],
  ['Up PROPERTY Deep', '', 2, /TLCGet or TLCSet in a temporal formula/],
  [
    'Tree INVARIANT Small',
    '--simulate 200 --depth 5',
    3,
    /200 random runs[^]* 31 distinct, depth 5 \(/,
  ],
  ['Tree PROPERTY Ends', '--simulate 1', 2, /Simulation cannot check/],
  ['Tree PROPERTY Ends', '--simulate 1 --no-temporal', 1, /Invariant Ends[^]*\nCounterexample \(/],
  ['Up', '--simulate 1', 1, /Deadlock/],
  ['Up', '--distributed', 2, /requires --engine tlc/],
  ['Up', '--engine tlc --distributed there', 2, /expected an IPv4 address/],
  [
    'Up PROPERTY Ends',
    '--engine tlc --distributed',
    2,
    /cannot reliably check a model that uses Ends/,
  ],
  [
    'Up ACTION_CONSTRAINT Up',
    '--engine tlc --distributed',
    2,
    /cannot reliably check a model that uses Up/,
  ],
  ['Up', '--engine tlc --distributed', 2, /cannot find TLC/],
  ['Up', '--seed 1', 2, /add --simulate/],
  ['Up', '--simulate 1 --engine tlc', 2, /--simulate requires --engine builtin/],
] as const

for (const [config, args, exit, expected] of cases)
  test(`NEXT ${config} with options "${args}" exits with code ${exit}`, async (t) => {
    const { code, output } = await runExplore(config, args)
    t.regex(output, expected)
    t.is(code, exit)
  })

test('the seed determines the random behavior', async (t) => {
  const run = async (seed: number) =>
    (await runExplore('Tree INVARIANT Small', `--simulate 1 --seed ${seed}`)).output.match(
      /x = \d+/g,
    )
  t.deepEqual(await run(5), await run(5))
  t.notDeepEqual(await run(5), await run(6))
})
