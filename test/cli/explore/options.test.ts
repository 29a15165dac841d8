/** What the command line changes of a model, and what a model asks of the search. */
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

const explored = async (config: string, args: string) => {
  const { io, stdout, stderr } = memoryIo({ 'm/M.tla': M, 'm/M.cfg': `INIT Init NEXT ${config}` })
  const code = await main(`explore m/M.cfg ${args}`.trim().split(' '), io)
  return { code, said: stdout() + stderr() }
}

const FREE = '--no-check-deadlock'

const cases = [
  ['Up', '', 1, /Deadlock/],
  ['Up', FREE, 0, /No violation/],
  ['Up CHECK_DEADLOCK FALSE', '--check-deadlock', 1, /Deadlock/],
  ['Up PROPERTY Ends', FREE, 1, /It stays in state 1 for ever/],
  ['Up PROPERTY Ends', `${FREE} --no-temporal`, 0, /NOT CHECKED, as asked: .* of Ends/],
  ['Up PROPERTY Ends', `${FREE} --no-temporal --json`, 0, /"leftOut": \[\s*"Ends"/],
  ['Counted INVARIANT AtLevel POSTCONDITION Thrice', FREE, 0, /4 distinct/],
  ['Up POSTCONDITION Thrice', FREE, 1, /M.cfg:1:33: this POSTCONDITION is false/],
  ['Up POSTCONDITION Small', FREE, 2, /at most a constant-level/],
  ['Up INVARIANT Unset', '', 2, /comes before any TLCSet/],
  ['Up INVARIANT Unknown', '', 2, /has no TLCGet\("constructor"\)/],
  ['Up INVARIANT Exit', '', 2, /has no TLCSet\("exit"/],
  ['Up PROPERTY Deep', '', 2, /TLCGet or TLCSet in a temporal formula/],
  [
    'Tree INVARIANT Small',
    '--simulate 200 --depth 5',
    3,
    /200 random runs[^]* 31 distinct, depth 5 \(/,
  ],
  ['Tree PROPERTY Ends', '--simulate 1', 2, /Random runs cannot check/],
  ['Tree PROPERTY Ends', '--simulate 1 --no-temporal', 1, /Invariant Ends[^]*A run to it/],
  ['Up', '--simulate 1', 1, /Deadlock/],
  ['Up', '--distributed', 2, /needs --engine tlc/],
  ['Up', '--engine tlc --distributed there', 2, /expected an IPv4 address/],
  ['Up PROPERTY Ends', '--engine tlc --distributed', 2, /cannot be relied on with Ends/],
  ['Up ACTION_CONSTRAINT Up', '--engine tlc --distributed', 2, /cannot be relied on with Up/],
  ['Up', '--engine tlc --distributed', 2, /TLC is not here/],
  ['Up', '--seed 1', 2, /add --simulate/],
  ['Up', '--simulate 1 --engine tlc', 2, /--simulate concerns --engine builtin only/],
] as const

for (const [config, args, exit, words] of cases)
  test(`NEXT ${config}, with "${args}", ends with ${exit}`, async (t) => {
    const { code, said } = await explored(config, args)
    t.regex(said, words)
    t.is(code, exit)
  })

test('the seed decides a random run', async (t) => {
  const run = async (seed: number) =>
    (await explored('Tree INVARIANT Small', `--simulate 1 --seed ${seed}`)).said.match(/x = \d+/g)
  t.deepEqual(await run(5), await run(5))
  t.notDeepEqual(await run(5), await run(6))
})
