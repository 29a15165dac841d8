import test from 'ava'
import { submissionsOf } from '../../../docs/site/playground/Client.ts'
import { linkOf, openLink } from '../../../docs/site/playground/Link.ts'
import {
  momentIndexOf,
  momentOf,
  type Player,
  runFreely,
  seek,
} from '../../../docs/site/playground/Player.ts'
import { healthyCluster, newTour, performNextTask } from '../../../docs/site/playground/Tour.ts'
import { encodeValue } from '../../../src/sim/scenario/Command.ts'
import { after, load, open, playFor } from './playerFor.ts'

const linkTo = (player: Player): string => linkOf({ player, tour: null, action: null, source: '' })

test('a link opens the step that its sender saw, including the steps of a running cluster', async (t) => {
  const running = playFor(runFreely(after(healthyCluster(), 'client s1 x')), 4000)
  t.like(submissionsOf(running.run), [{ status: 'committed' }])
  for (const sent of [running, seek(running, 20)]) {
    const { player, warning } = await open(linkTo(sent))
    t.deepEqual(momentOf(player).cluster, momentOf(sent).cluster)
    t.deepEqual([player.isPlaying, warning], [false, null])
    t.is(player.run.length, sent === running ? momentIndexOf(sent) + 1 : sent.run.length)
  }
})

test('a link keeps each command as it was typed', async (t) => {
  for (const value of ['set x=1', 'a;b; c', '1+1 100%', '\\u0020', '#@3', 'ü😀\ud83d', ';end']) {
    const { player } = await open(
      linkTo(after(healthyCluster(), `client s1 ${encodeValue(value)}`)),
    )
    t.like(submissionsOf(player.run), [{ value }])
  }
})

test('a link that the page wrote is reported as damaged wherever it is cut off', async (t) => {
  const link = linkTo(after(healthyCluster(), 'client s1 grün', 'deliver', 'crash s1'))
  for (let length = 2; length < link.length; length += 1)
    t.is((await openLink(link.slice(0, length), load))._tag, 'Left', link.slice(0, length))
})

test('the punctuation of a sentence after a complete link is ignored', async (t) => {
  const written = linkTo(after(healthyCluster(), 'client s1 hi.'))
  for (const link of [
    written,
    '#Commitment/Figure8d',
    '#break/VotesTwice@8:HandleRequestVoteRequest',
  ]) {
    const expected = linkOf(await open(link))
    for (const end of ['.', ',', ')', ').', ';', '%22', '%E3%80%82'])
      t.is(linkOf(await open(link + end)), expected)
  }
  t.like(submissionsOf((await open('#cluster+s1;timeout+s1;client+s1+hi.')).player.run), [
    { value: 'hi.' },
  ])
})

test('the reason for a damaged link is one line', async (t) => {
  for (const [fragment, left] of Object.entries({
    '#cluster+s1+s2;timeout+s1;timeo': 'invalid command "timeo"',
    '#cluster+s1+s2;deliver': 'deliver: no matching message is in flight',
    '#cluster+s1;client+s1+%C3': 'it has an incomplete percent escape',
    '#Commitm': 'unknown scenario Commitm',
    '#Commitment/Figure8d@': 'unknown scenario Commitment/Figure8d@',
    '#break/VotesTwice@999;crash+s1': 'it names step 999, but the run ends at step 10',
    '#step+11;break/VotesTwice@11;crash+s1;end': 'it names step 11, but the run ends at step 10',
    '#tour+11': 'the tour has no such step',
  }))
    t.like(await openLink(fragment, load), { left })
})

test('a link opens a step and an action of a scenario or a counterexample', async (t) => {
  for (const [fragment, step, action] of [
    ['#LeaseRead/ServesDuringLease@25', 25, null],
    ['#LeaderElection/VotesForAnUpToDateLog@34:UpdateTerm', 34, 'UpdateTerm'],
    ['#break/VotesTwice@8:HandleRequestVoteRequest', 8, 'HandleRequestVoteRequest'],
    ['#break/VotesTwice@7', 7, null],
  ] as const) {
    const opened = await open(fragment)
    for (const view of [opened, await open(linkOf(opened))]) {
      t.like(view, { action, warning: null, source: opened.source })
      t.is(momentIndexOf(view.player), step)
    }
  }
})

test('a link to a missing step or action opens its run with a warning', async (t) => {
  for (const [fragment, warning] of Object.entries({
    '#Commitment/Figure8d@34:UpdateTerm': 'it names step 34, but the run starts at step 36',
    '#Commitment/Figure8d@36:UpdateTerm': 'step 36 has no action UpdateTerm',
    '#Commitment/Figure8d@999': 'it names step 999, but the run ends at step 104',
    '#break/VotesTwice@999': 'it names step 999, but the run ends at step 10',
  }))
    t.like(await open(fragment), { warning })
})

test('a link without a step plays its run from the start', async (t) => {
  for (const [fragment, steps] of Object.entries({
    '#cluster+s1+s2;timeout+s1;+crash+s1': 2,
    '#cluster%20s1%3Btimeout%20s1': 1,
    '#cluster+s1': 0,
    '#Commitment/Figure8d': 104,
    '#break/VotesTwice@3;crash+s3': 4,
    '#break/VotesTwice@10;crash+s3': 11,
  })) {
    const { player } = await open(fragment)
    t.like(player, { timeMs: 0, isPlaying: true, isFreeRunning: false })
    t.is(player.run.length, steps + 1)
  }
})

test('a link into the tour restores its progress and its words', async (t) => {
  let tour = newTour()
  for (let count = 1; count <= 10; count += 1) {
    const { player, words, taskStarts } = tour
    const opened = await open(linkOf({ player, tour, action: null, source: '' }))
    t.like(opened.tour, { words, taskStarts })
    t.is(momentIndexOf(opened.player), player.run.length - 1)
    tour = performNextTask(tour, `word ${count}`)
  }
})
