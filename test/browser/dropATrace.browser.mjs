/** Browser tests for the in-browser trace checker. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from './browser.mjs'
import { openPage, overflow, violations } from './site.mjs'

const PAGE = '/check/in-the-browser'
const TRACE = 'traces/examples/old-term-committed.ndjson'

const WIDE = { viewport: { width: 1280, height: 900 }, colorScheme: 'light' }
const NARROW = { viewport: { width: 390, height: 844 }, colorScheme: 'dark' }

/** Returns each server's visible text, such as `s1 leader term 3 1 x`. */
const servers = async (page) => {
  const texts = await page.locator(':is(.node, .role, .log)').allInnerTexts()
  const count = texts.length / 3
  return Array.from({ length: count }, (_, k) =>
    texts
      .slice(3 * k, 3 * k + 3)
      .join(' ')
      .replace(/\s+/g, ' ')
      .trim(),
  )
}

for (const window of [WIDE, NARROW]) {
  const { width } = window.viewport
  test(`an uploaded trace is checked in the browser and can be stepped through (${width} px wide)`, async (t) => {
    const { page, errors } = await openPage(t, PAGE, window)
    await page.locator('input[type=file]').setInputFiles(TRACE)
    const verdict = page.locator('.results')
    await page.locator('.verdict.failed').waitFor()
    t.regex(
      await verdict.innerText(),
      /^✕ Safety: violates CommitOwnTerm\s+old-term-committed\.ndjson:25\s+TermAt.* is false/,
    )
    t.regex(await verdict.getByRole('list').first().innerText(), /^line 13: s2 .*\nline 25: s1 /)
    t.is(await page.locator('.finding.failed').count(), 2)
    const report = page.locator('.results > section > details > pre')
    t.false(await report.isVisible(), 'the terminal report must be collapsed')
    t.true((await report.textContent()).includes('TermAt(i, N) = currentTerm[i] is false'))
    const now = ['s1 leader term 3 1 x', 's2 leader term 2 2 y', 's3 follower term 3 1 x']
    t.deepEqual(await servers(page), now)
    t.regex(
      await page.locator('.narration > [aria-live]').innerText(),
      /^Line 25, s1\. No action of the spec/,
    )
    const failed = page.locator('.fails:visible')
    t.regex(await failed.innerText(), /TermAt\(i, N\) = currentTerm\[i\]\s+1 = 3/)
    t.is(await page.locator('.holds:visible').count(), 4)
    t.is(await overflow(page), 0, 'the page must not overflow horizontally')
    t.deepEqual(await violations(page), [])
    t.true((await page.locator('.chart .arrow').count()) > 0)
    t.regex(await page.locator('.chart .error').innerText(), /^25\s+AdvanceCommitIndex$/)

    const time = page.getByRole('slider')
    await time.press('ArrowLeft')
    await time.press('ArrowLeft')
    await page.locator('.narration > [aria-live]', { hasText: 'Line 23, s3' }).waitFor()
    await page.getByRole('button', { name: 's1 → s3: AppendEntries, term 3' }).press('Enter')
    t.regex(await page.getByRole('dialog').innerText(), /entry 1 \[1:x\]/)
    await time.press('ArrowLeft')
    t.is((await servers(page)).at(-1), 's3 follower term 3')

    await page.locator('main').getByRole('link', { name: 'quick start' }).click()
    await verdict.waitFor({ state: 'detached' })
    await page.goBack()
    t.regex(await failed.innerText(), /TermAt\(i, N\) = currentTerm\[i\]\s+1 = 3/)
    t.deepEqual(errors, [])
  })
}

test('per-server trace files that are dropped together are checked as one run', async (t) => {
  const { page } = await openPage(t, PAGE)
  // Safari has this function only since 18.2. The site's type check rules out other recent ones.
  await page.addInitScript(() => delete RegExp.escape)
  await page.reload()
  const lines = readFileSync(TRACE, 'utf8').trim().split('\n')
  const [header = '', ...steps] = lines
  const logs = ['s1', 's2', 's3'].map((server) => ({
    name: `${server}.ndjson`,
    text: [header, ...steps.filter((line) => JSON.parse(line).server === server)].join('\n'),
  }))
  await page.locator('.drop-a-trace .area').evaluate((area, files) => {
    const dataTransfer = new DataTransfer()
    for (const { name, text } of files) dataTransfer.items.add(new File([text], name))
    area.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }))
  }, logs)
  t.regex(
    await page.locator('.verdict').innerText(),
    /Conformance: deviates .*AdvanceCommitIndex.*\s+s1\.ndjson:\d+$/,
  )
  t.is(await page.locator('.drop-a-trace .results > section').count(), 1)
})

test('a file that is not a trace is rejected with a description of the expected format', async (t) => {
  const { page } = await openPage(t, PAGE)
  const file = {
    name: 'notes.txt',
    mimeType: 'text/plain',
    buffer: Buffer.from('<b>hello</b>\n'),
  }
  await page.locator('input[type=file]').setInputFiles(file)
  t.regex(await page.locator('.verdict p').innerText(), /^notes\.txt:1: .*expected/)
})

test('choosing the same file again checks its new contents', async (t) => {
  const { page } = await openPage(t, PAGE, WIDE)
  const directory = mkdtempSync(join(tmpdir(), 'trace-'))
  t.teardown(() => rmSync(directory, { recursive: true }))
  const choose = async (text, verdict) => {
    writeFileSync(join(directory, 'run.ndjson'), text)
    await page.locator('input[type=file]').setInputFiles(join(directory, 'run.ndjson'))
    await page.locator('.verdict h2', { hasText: verdict }).waitFor()
  }
  const unsafe = readFileSync(TRACE, 'utf8')
  await choose(`${unsafe.split('\n', 4).join('\n')}\n`, 'no violation found')
  t.is(await page.locator('input[type=file]').inputValue(), '')
  await choose(unsafe, 'violates CommitOwnTerm')
  t.notRegex(await page.locator('.results').innerText(), /no violation found/)
})
