import test from 'ava'
import { Command } from 'commander'
import {
  integer,
  probability,
  rate,
  inputPaths,
  reportProblem,
  subcommand,
} from '../../src/cli/Subcommand.ts'
import { memoryIo } from './memoryIo.ts'

test('the integer parser accepts values within its bounds', (t) => {
  t.is(integer(1)('12'), 12)
  t.is(integer(-3, 3)('-3'), -3)
})

for (const text of ['', 'x', '1.5', '1e3', '0x10', ' 1', '0', '11', '99999999999999999999'])
  test(`the integer parser for 1 to 10 rejects "${text}"`, (t) => {
    t.throws(() => integer(1, 10)(text), { message: 'Expected an integer from 1 to 10.' })
  })

test('the integer parser reports only the minimum if there is no maximum', (t) => {
  t.throws(() => integer(1)('0'), { message: 'Expected an integer of at least 1.' })
})

test('the probability parser accepts values from 0 to 1', (t) => {
  t.deepEqual(['0', '1', '0.25', '.5', '1.0'].map(probability), [0, 1, 0.25, 0.5, 1])
})

for (const text of ['', '-0.1', '1.1', 'half', '1e-1'])
  test(`the probability parser rejects "${text}"`, (t) => {
    t.throws(() => probability(text), { message: 'Expected a number from 0 to 1.' })
  })

test('the rate parser accepts 0 and values from 0.001 to 1000', (t) => {
  t.deepEqual(['0', '0.001', '.5', '20', '1000'].map(rate), [0, 0.001, 0.5, 20, 1000])
})

for (const text of ['', '-1', '0.0009', '1001', 'often', '1e2'])
  test(`the rate parser rejects "${text}"`, (t) => {
    t.throws(() => rate(text), { message: 'Expected 0, or a number from 0.001 to 1000.' })
  })

test('a repeated option collects its paths in order', (t) => {
  t.deepEqual(inputPaths('b', inputPaths('a')), ['a', 'b'])
})

test('the help of a subcommand lists its exit codes and examples', (t) => {
  const help: string[] = []
  const command = subcommand({
    name: 'look',
    summary: 'look',
    description: 'Looks.',
    exits: { ok: 'seen', failed: 'not seen', inconclusive: 'too dark' },
    examples: [['raft-conformance look here', 'looks here']],
  }).configureOutput({ writeOut: (text) => void help.push(text) })
  t.true(command instanceof Command)
  command.outputHelp()
  t.regex(help.join(''), /0 {2}seen\n {2}1 {2}not seen\n {2}2 {2}invalid input\n {2}3 {2}too dark/)
  t.regex(help.join(''), /\$ raft-conformance look here\n {6}looks here/)
})

test('the help of a subcommand omits the exit codes that cannot occur', (t) => {
  const help: string[] = []
  subcommand({ name: 'a', summary: 'a', description: 'a', exits: { ok: 'done' }, examples: [] })
    .configureOutput({ writeOut: (text) => void help.push(text) })
    .outputHelp()
  t.regex(help.join(''), /Exit codes:\n {2}0 {2}done\n {2}2 {2}invalid input\n\n/)
})

test('reportProblem prints one message and returns exit code 2', async (t) => {
  const memory = memoryIo()
  const code = await reportProblem(
    memory.io,
    { json: false },
    { file: 'a', line: 3, message: 'no' },
  )
  t.deepEqual([code, memory.stdout(), memory.stderr()], [2, '', 'a:3: no\n'])
})

test('reportProblem with --json also prints a JSON document to standard output', async (t) => {
  const memory = memoryIo()
  const problem = { file: 'a', message: 'no' }
  t.is(await reportProblem(memory.io, { json: true }, problem), 2)
  t.deepEqual(JSON.parse(memory.stdout()), { verdict: 'unusable', problem })
})
