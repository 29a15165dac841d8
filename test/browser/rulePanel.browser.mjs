/** Browser tests for the playground's rule panel and for the messages in its diagram. */
import { test } from './browser.mjs'
import { openPage, overflow, violations } from './site.mjs'

const PAGE = '/learn/playground'
const DENIED_VOTE = `${PAGE}#LeaderElection/VotesForAnUpToDateLog@34:HandleRequestVoteRequest`

const boxesOf = (locator) =>
  locator.evaluateAll((nodes) => nodes.map((node) => node.getBoundingClientRect().toJSON()))

for (const [width, colorScheme] of [
  [390, 'dark'],
  [1280, 'light'],
  [1920, 'light'],
])
  test(`a link to a denied vote shows that UpToDate is false (${width} px wide)`, async (t) => {
    const viewport = { width, height: 800 }
    const { page, errors } = await openPage(t, DENIED_VOTE, { viewport, colorScheme })
    const upToDate = page.locator('.fails', { hasText: 'UpToDate(m, i)' })
    await upToDate.waitFor()
    const [{ top, bottom }] = await boxesOf(upToDate)
    t.true(top > 0 && bottom < viewport.height, 'the condition must be inside the viewport')
    t.deepEqual(await page.locator('.deciding > .fails .values').allInnerTexts(), [
      '1 > 2',
      '1 = 2',
    ])
    t.is(await page.locator('.tla .false', { hasText: 'UpToDate' }).count(), 1)
    t.true(await page.locator('.ts-name', { hasText: 'upToDate' }).first().isVisible())
    t.notRegex(await page.locator('.rule').innerText(), /IsDisregarded/i)
    const clipped = await page
      .locator('.sources pre')
      .evaluateAll((blocks) => blocks.filter((each) => each.scrollWidth > each.clientWidth).length)
    t.is(clipped, 0)
    const [tla, typeScript] = await boxesOf(page.locator('.sources > div'))
    t.is(tla.top === typeScript.top, width === 1920)
    t.is(await overflow(page), 0)
    t.deepEqual(await violations(page), [])
    t.deepEqual(errors, [])
  })

test('a link can open an action other than the main action of its step', async (t) => {
  const { page } = await openPage(t, DENIED_VOTE.replace(/\w+$/, 'UpdateTerm'))
  t.regex(await page.locator('.tla').first().innerText(), /^UpdateTerm\(m\) ==/)
})

test('a link from a lesson on an option shows Raft with only that option', async (t) => {
  const { page, errors } = await openPage(t, '/practice/log-compaction')
  const loaded = []
  page.context().on('request', (request) => loaded.push(request.url()))
  await page.getByRole('link', { name: 'See HandleInstallSnapshotRequest in a run' }).click()
  const code = await page
    .locator('.rule .sources')
    .filter({ hasText: 'InstallSnapshot' })
    .innerText()
  t.is(code.match(/Raft with Compaction$/gm)?.length, 2)
  t.regex(code, /const HandleInstallSnapshotRequest/)
  t.notRegex(code, /Options|options\.|heardFrom|stored/)
  t.is(loaded.filter((url) => url.includes('/Raft-')).length, 1)
  t.deepEqual(errors, [])
})

test('a run with options that no lesson combines shows the full sources', async (t) => {
  const address = `${PAGE}#cluster+s1+s2+with+Compaction,+ConflictHint;timeout+s1`
  const { page, errors } = await openPage(t, address)
  t.regex(await page.locator('.sources').innerText(), /spec\/LeaderElection\.tla[^]*src\/raft/)
  t.deepEqual(errors, [])
})

test('paused messages show their type and direction on a phone, and do not overlap', async (t) => {
  const address = `${PAGE}#cluster+s1+s2+s3+s4;timeout+s1;timeout+s4;deliver+s1+s4`
  const { page } = await openPage(t, address, {
    viewport: { width: 390, height: 844 },
    reducedMotion: 'reduce',
  })
  const response = page.locator('.flight.response.leftward')
  t.is(await response.innerText(), 'RequestVote ✕')
  t.deepEqual(await page.locator('.rightward').allInnerTexts(), ['RequestVote', 'RequestVote'])
  const [arrow] = await boxesOf(response.locator('.route'))
  const centers = (await boxesOf(page.locator('.node'))).map(({ x, width }) => x + width / 2)
  t.true(Math.abs(arrow.left - centers[0]) < 2 && Math.abs(arrow.right - centers[3]) < 2)
  const labels = (await boxesOf(page.locator('.message'))).toSorted((a, b) => a.top - b.top)
  t.is(labels.length, 6)
  t.true(labels.every(({ top }, k) => k === 0 || top >= labels[k - 1].bottom))
  t.is(await overflow(page), 0)
})
