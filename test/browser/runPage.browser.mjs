/**
 * End-to-end tests for the report that `check --html` writes, opened from disk in Chromium. The
 * browser tests are JavaScript so that the project compiles without a browser driver installed.
 */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { newPage, test } from './browser.mjs'
import { FAILING, isInView, LONG_NAMES, redTexts, renamed, simulated, STUCK } from './traces.mjs'

const directory = mkdtempSync(join(tmpdir(), 'raft-page-'))

test.after.always(() => {
  rmSync(directory, { recursive: true, force: true })
})

/**
 * Checks a trace and opens its report, recording all requests, console output, errors, and dialogs.
 */
const open = async (t, trace, { width = 1280, height = 800, ...context } = {}) => {
  const html = join(directory, `${Math.random()}.html`)
  const args = ['build/src/cli/bin.js', 'check', ...[trace].flat(), '--html', html]
  const { stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' })
  const page = await newPage(t, { viewport: { width, height }, ...context })
  const requests = []
  const errors = []
  page.on('request', (request) => requests.push(request.url()))
  page.on('console', (message) => errors.push(message.text()))
  page.on('pageerror', (error) => errors.push(String(error)))
  page.on('dialog', (dialog) => errors.push(dialog.message()))
  await page.goto(pathToFileURL(html).href)
  // Autofocus happens on the first render, which can come after the load event.
  await page.locator('input:checked:focus').waitFor({ state: 'attached' })
  const visible = page.locator('.panel:visible')
  return { page, html, requests, errors, stderr, panel: () => visible.innerText() }
}

test('the HTML report opens at the divergent line and highlights the false conjunct', async (t) => {
  const size = { width: 1180, height: 560 }
  const example = await open(t, 'traces/examples/old-term-committed.ndjson', size)
  const { page, requests, errors, panel } = example
  t.regex(await panel(), /^Line 25: s1, AdvanceCommitIndex\n+TermAt.* is false\n/)
  t.is(await page.locator('.panel:visible .false').innerText(), 'TermAt(i, N) = currentTerm[i]')
  t.true(await page.locator('label', { hasText: 'violates CommitOwnTerm' }).isVisible())
  t.is(requests.length, 1, 'the report must not load any other resource')
  t.deepEqual(errors, [])
  // Copy this screenshot to docs/screenshots when the report's appearance changes.
  await page.screenshot({ path: 'build/RunPage.png' })
})

test('the arrow keys step through the HTML report, and Tab moves into the details panel', async (t) => {
  const { page, panel } = await open(t, 'traces/examples/old-term-committed.ndjson')
  await page.keyboard.press('ArrowUp')
  t.regex(await panel(), /^Line 24: s1, HandleAppendEntriesResponse\n/)
  await page.keyboard.press('ArrowUp')
  t.regex(await panel(), /^Line 23: s3, HandleAppendEntriesRequest\n/)
  await page.keyboard.press('ArrowDown')
  t.regex(await panel(), /^Line 24: /)
  await page.keyboard.press('Tab')
  t.is(await page.locator('.panel:focus').count(), 1)
  await page.keyboard.press('Tab')
  await page.keyboard.press('Enter')
  t.regex(await panel(), /\nlastApplied = 0\n/)
})

test('the HTML report escapes markup and scripts that appear in a trace', async (t) => {
  const evil = '</script></style></title><script>alert(1)</script><img src=x onerror=alert(2)>'
  const servers = [evil, `"'><svg onload=alert(3)>`, 's3']
  const request = { type: 'RequestVoteRequest', source: evil, dest: servers[1], term: 1 }
  const full = { ...request, lastLogIndex: 0, lastLogTerm: 0, leadershipTransfer: false }
  const lines = [
    { format: 'raft-trace', version: 1, servers },
    { server: evil, action: 'Timeout', note: evil },
    { server: evil, action: 'RequestVote', sent: [full] },
    { server: servers[1], action: 'HandleRequestVoteRequest', message: full },
    { server: servers[1], action: 'ClientRequest', args: { v: evil } },
  ]
  const trace = join(directory, 'evil.ndjson')
  writeFileSync(trace, lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
  const { page, requests, errors, panel } = await open(t, trace)
  t.regex(await panel(), /^Line 5: /)
  t.is(await page.locator('script, img, svg[onload]').count(), 0)
  t.true(await page.locator('footer p', { hasText: evil }).first().isVisible())
  t.is(requests.length, 1)
  t.deepEqual(errors, [])
})

test('the HTML report shows the last 200 steps of a long trace in wide and narrow windows', async (t) => {
  const trace = join(directory, 'long.ndjson')
  writeFileSync(trace, simulated(600, 5))
  for (const [width, colorScheme, background] of [
    [1280, 'light', 'rgb(255, 255, 255)'],
    [600, 'dark', 'rgb(13, 17, 23)'],
  ]) {
    const { page, panel } = await open(t, trace, { width, colorScheme })
    t.regex(await panel(), /^Line 601: /)
    t.is(await page.locator('input').count(), 200)
    const last = await page.locator('label').last().boundingBox()
    const details = await page.locator('.panel:visible').boundingBox()
    const isBeside = details.x >= last.x + last.width || details.y >= last.y + last.height
    t.true(last.y > 0 && last.y < 800 && isBeside, 'the selected step must be visible')
    const body = page.locator('body')
    t.is(
      await body.evaluate((node) => globalThis.getComputedStyle(node).backgroundColor),
      background,
    )
    const overflow = await body.evaluate((node) => node.scrollWidth - node.clientWidth)
    t.is(overflow, 0, 'the page must not overflow horizontally')
  }
})

test('the panel does not cover a step that gets the focus while the report is loading', async (t) => {
  const { page, html } = await open(t, 'traces/examples/old-term-committed.ndjson', { width: 600 })
  const panel = await page.locator('.panel:visible').boundingBox()
  const partial = join(directory, 'partial.html')
  writeFileSync(partial, /^.*<input[^>]* autofocus[^>]*>/s.exec(readFileSync(html, 'utf8'))[0])
  await page.goto(pathToFileURL(partial).href)
  const step = await page.locator('input:focus').boundingBox()
  t.true(step.y > 0 && step.y + step.height <= panel.y)
})

test('the HTML report shows every action name in full, even on a phone', async (t) => {
  const { page } = await open(t, 'traces/examples/old-term-committed.ndjson')
  for (const width of [1280, 1000, 600, 390]) {
    await page.setViewportSize({ width, height: 844 })
    const shown = await page
      .locator('.actions')
      .evaluateAll((nodes) =>
        nodes.map(
          (node) =>
            node.scrollWidth <= node.clientWidth &&
            node.getBoundingClientRect().right <= node.parentNode.getBoundingClientRect().right,
        ),
      )
    t.deepEqual(new Set(shown), new Set([true]), `${width} px wide`)
  }
})

const PHONE = { width: 390, height: 720 }

const saved = (name, text) => {
  writeFileSync(join(directory, name), text)
  return join(directory, name)
}

test('the HTML report of a passing run opens with its verdict in view, and nothing red', async (t) => {
  const { page } = await open(t, saved('pass.ndjson', simulated(120)))
  t.regex(await page.locator('h1').innerText(), /safety: no violation found/)
  t.true(await isInView(page.locator('h1')))
  t.deepEqual(await redTexts(page.locator('body')), [])
})

test('the HTML report of a suite opens with the counts, the failure and the stall in view', async (t) => {
  const inconclusive = 'traces/monitor/inconclusive/server-field-only.ndjson'
  const { page, panel } = await open(t, [inconclusive, STUCK, FAILING, '--separate-runs'], PHONE)
  t.regex(await panel(), /^Line 25: s1, AdvanceCommitIndex/)
  for (const text of ['3 runs: 1 failed', 'violates CommitOwnTerm', 's2 is not catching up'])
    t.true(await isInView(page.locator('header').getByText(text)), text)
})

for (const [name, labels] of LONG_NAMES)
  test(`the HTML report labels servers such as ${name(1)}, and keeps the finding in its row`, async (t) => {
    const { page } = await open(t, saved('renamed.ndjson', renamed(FAILING, name)))
    t.deepEqual(await page.locator('.lane-name').allInnerTexts(), labels)
    for (const size of [{ width: 1280, height: 800 }, PHONE]) {
      await page.setViewportSize(size)
      await page.locator('label').last().scrollIntoViewIfNeeded()
      for (const part of ['.actions', 'em'])
        t.true(await isInView(page.locator(`label ${part}`).last()), `${part}, ${size.width} px`)
    }
  })
