import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { COUNTEREXAMPLES, playable } from '../../mutants/break/Playable.ts'
import { fragmentOf, runAt } from '../../../docs/site/playground/Address.ts'
import { PROPERTIES, witness } from '../../../src/sim/Figure3.ts'
import { lastOf, type Run } from '../../../src/sim/scenario/Run.ts'
import { specMutants } from '../../mutants/spec.ts'

const breaking = specMutants.flatMap(({ breaks, ...rest }) => (breaks ? [{ ...rest, breaks }] : []))

const files = new Map(
  readdirSync(COUNTEREXAMPLES).map((file) => [
    `break/${file.replace('.ndjson', '')}`,
    readFileSync(`${COUNTEREXAMPLES}/${file}`, 'utf8'),
  ]),
)

const opened = async (address: string): Promise<Run> => {
  const run = await runAt(address, (name) => Promise.resolve(files.get(name)))
  if (run?._tag !== 'Right') throw new Error(run?.left)
  return run.right
}

test('each counterexample plays, as long as TLC finds it, and ends with its lamp red (npm run demo -- break --update)', async (t) => {
  t.is(files.size, breaking.length)
  for (const { name, describe, breaks } of breaking) {
    const run = await opened(`#break/${name}`)
    t.is(run.length, breaks.depth, name)
    t.true(run[0].prose.includes(describe), name)
    const lamp = PROPERTIES.find((one) => one.replace(/\W/g, '') === breaks.property)
    if (lamp) t.true(lastOf(run).broken.includes(lamp), name)
  }
})

test('Leader Completeness is seen to break where an earlier leader commits what a later one lacks', async (t) => {
  const [before, last] = (await opened('#break/PreVotesPassForVotes')).slice(-2)
  const commits = last?.stage.machines['s1']?.server
  t.deepEqual(before && commits && witness(before.past, commits).broken, ['Leader Completeness'])
})

test('those of one model are as the engine finds them today; all are compared each night', async (t) => {
  for (const mutant of breaking.filter(({ breaks }) => breaks.model === 'CheckQuorumSafety'))
    t.is(files.get(`break/${mutant.name}`), await playable(mutant, mutant.breaks))
})

test('a page that prints a counterexample links to it', (t) => {
  for (const page of readdirSync('docs').filter((file) => file.endsWith('.md'))) {
    const text = readFileSync(`docs/${page}`, 'utf8')
    for (const { name } of breaking.filter(({ name }) => text.includes(`break ${name} --show`)))
      t.true(text.includes(`(site/counterexamples/${name}.ndjson)`), `${page}: ${name}`)
  }
})

test('whoever leaves a counterexample plays on by the right rules, and has a link to that', async (t) => {
  const voteOf = (run: Run) => lastOf(run).stage.machines['s2']?.server.votedFor
  t.is(voteOf(await opened('#break/VotesTwice@4')), 's1')
  const address = 'break/VotesTwice@3;deliver+first+s1+s2;crash+s3'
  const run = await opened(address)
  t.is(voteOf(run), 's2')
  t.is(fragmentOf(run), address)
})

test('an address that is wrong says what is', async (t) => {
  await t.throwsAsync(opened('#break/Nothing'), { message: /no counterexample break\/Nothing/ })
  await t.throwsAsync(opened('#break/VotesTwice@3;crash+s9'), { message: /no server s9/ })
})
