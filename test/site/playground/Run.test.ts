import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { type Either, isRight } from 'fp-ts/lib/Either.js'
import { fragmentOf, runAt, runOf } from '../../../docs/site/playground/Address.ts'
import { endOf, filmOf, seenAt } from '../../../docs/site/playground/Film.ts'
import { lastOf, type Run } from '../../../src/sim/scenario/Run.ts'
import { runScenario } from '../../../src/sim/Scenario.ts'

const traces = new URL('../../../../traces/', import.meta.url)

const scenarios = readdirSync(traces, { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.scenario'))
  .map((name) => [name, readFileSync(new URL(name, traces), 'utf8')] as const)

const nothing = (): Promise<undefined> => Promise.resolve(undefined)

const played = (run: Either<string, Run> | null): Run => {
  if (run?._tag !== 'Right') throw new Error(run?.left ?? 'no run')
  return run.right
}

const why = (scenario: string): string | undefined => {
  const run = runOf(scenario)
  return isRight(run) ? undefined : run.left.split('\n')[0]
}

test('every narrated scenario plays here as it does there, and so does a link to it', async (t) => {
  t.true(scenarios.length >= 30)
  for (const [name, text] of scenarios) {
    const there = runScenario(text)
    const here = played(runOf(text))
    t.deepEqual(lastOf(here).stage.lines, isRight(there) ? there.right.lines : [], name)
    const linked = played(await runAt(`#${fragmentOf(here)}`, nothing))
    t.deepEqual(lastOf(linked).stage, lastOf(here).stage, name)
  }
})

test('an address is as short as what was done', async (t) => {
  const address = '#cluster+s1+s2+s3;timeout+s1;deliver;client+s1+x;deliver;crash+s1'
  const run = played(await runAt(address, nothing))
  t.is(`#${fragmentOf(run)}`, address)
  const cut = played(await runAt('#cluster+s1+s2;timeout+s1;deliver+s1+s2;crash+s1', nothing))
  t.is(fragmentOf(cut), 'cluster+s1+s2;timeout+s1;deliver+first+s1+s2;crash+s1')
})

test('a property of Figure 3 is broken where a line is struck out, and only there; no message is left in the air', (t) => {
  for (const [name, text] of scenarios) {
    const run = played(runOf(text))
    const film = filmOf(run)
    const { broken, stage } = lastOf(run)
    t.is(broken.length > 0, stage.struck !== null, name)
    t.deepEqual(
      film.times,
      film.times.toSorted((a, b) => a - b),
      name,
    )
    t.is(seenAt(film, endOf(film)).length, lastOf(run).stage.onTheWay.length, name)
  }
})

test('a link can name a scenario, or nothing', async (t) => {
  const shelf = (name: string) => Promise.resolve(name === 'A/B' ? 'cluster s1 s2' : undefined)
  t.is(played(await runAt('#A/B', shelf)).length, 1)
  t.is(await runAt('', shelf), null)
  t.is(await runAt('#a-heading', shelf), null)
  t.is(await runAt('#%', shelf), null)
})

test('what cannot be played is named, with the reason', (t) => {
  t.is(why('timeout s1'), 'timeout s1: a scenario begins with: cluster ID...')
  t.is(why(''), 'a scenario begins with: cluster ID...')
  t.is(why('cluster s1 s2\ncrash s3'), 'crash s3: there is no server s3, only s1, s2')
  t.is(why('cluster s1 s2\ncluster s1'), 'cluster s1: there is a cluster already')
  t.regex(why('cluster s1 s2\nhop') ?? '', /^hop: not a command: "hop"/)
  t.is(
    why('cluster s1 s2\nstrike Quorum'),
    'strike Quorum: Quorum is no line that can be struck out; there are OneVote, UpToDate, LogMatches, CommitsOwnTerm, StoredFirst',
  )
})
