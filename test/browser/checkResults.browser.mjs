/** Tests that the trace checker page reads, reports and explains what the command line does. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join, resolve } from 'node:path'
import { gzipSync } from 'node:zlib'
import { test } from './browser.mjs'
import { openPage, overflow, violations } from './site.mjs'
import {
  cli,
  FAILING,
  isInView,
  LONG_NAMES,
  redTexts,
  renamed,
  simulated,
  STUCK,
} from './traces.mjs'

const PAGE = '/check/in-the-browser'
const PHONE = { viewport: { width: 390, height: 720 } }
const ETCD = 'traces/libraries/etcd-3.5.0.ndjson'

const directory = mkdtempSync(join(tmpdir(), 'raft-drop-'))

test.after.always(() => {
  rmSync(directory, { recursive: true, force: true })
})

const saved = (name, contents) => {
  const path = join(directory, name)
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, contents)
  return path
}

const PASSING = saved('pass.ndjson', simulated(120))

/** Drags files or folders from the operating system to the middle of the window, wherever it has scrolled. */
const drop = async (page, ...paths) => {
  const session = await page.context().newCDPSession(page)
  const { width, height } = page.viewportSize()
  const data = { items: [], files: paths.map((path) => resolve(path)), dragOperationsMask: 1 }
  for (const type of ['dragEnter', 'dragOver', 'drop'])
    await session.send('Input.dispatchDragEvent', { type, x: width / 2, y: height / 2, data })
}

/** Chooses files, and waits for the result that mentions the first one. */
const choose = async (page, ...paths) => {
  await page.locator('input[type=file]').setInputFiles(paths)
  await page
    .locator('.results > section', { hasText: basename(paths[0]) })
    .first()
    .waitFor()
}

const shown = (page, text) => page.locator('.results').getByText(text).first()

const open = async (t, options) => {
  const { page } = await openPage(t, PAGE, options)
  await page.getByRole('button', { name: 'Try an example' }).waitFor()
  return page
}

for (const options of [{}, PHONE])
  test(`the first screen has the counts, the failure and the stall (${options.viewport?.width ?? 1280} px wide)`, async (t) => {
    const page = await open(t, options)
    await page.locator('input[type=file]').setInputFiles([PASSING, STUCK, FAILING])
    await shown(page, 'violates CommitOwnTerm').waitFor()
    for (const text of ['violates CommitOwnTerm', 's2 is not catching up', '3 runs: 1 failed'])
      t.true(await isInView(shown(page, text)), text)
    t.is(await overflow(page), 0)
    await page.locator('summary', { hasText: 'pass.ndjson' }).click()
    await page.locator('.narration', { hasText: 'Line 121' }).waitFor()

    await choose(page, STUCK)
    t.true(await isInView(shown(page, 's2 is not catching up')))
    t.regex(await page.locator('.results h2').innerText(), /^! Warning: s2 is not catching up/)
    t.deepEqual(await violations(page, { within: '.verdict, .finding' }), [])
  })

test('ignored files and unusable input come first, and a stalled run has no tick', async (t) => {
  const page = await open(t, PHONE)
  saved('up/sample.ndjson', readFileSync(PASSING))
  saved('up/BUG.NDJSON', readFileSync(FAILING))
  await drop(page, join(directory, 'up'))
  await page.locator('.verdict.passed').waitFor()
  t.true(await isInView(shown(page, 'up: ignored 1 file')))

  await choose(page, STUCK, PASSING, saved('panic.ndjson', 'panic: x\n'))
  t.regex(await page.locator('.verdict').innerText(), /^✕ 3 runs: 1 unusable, 2 passed\s+panic/)
  t.notRegex((await page.locator(':is(.verdict, .finding)').allInnerTexts()).join(), /✓/)
})

test('gzip and folders can be dropped anywhere, and the headline is that of the command line', async (t) => {
  const page = await open(t)
  const folder = 'traces/monitor/unsafe/deposed-leader-sends-entries'
  const compressed = saved('run.ndjson.gz', gzipSync(readFileSync(FAILING)))
  for (const path of [PASSING, compressed, folder, ETCD]) {
    await drop(page, path)
    const headline = page.locator('.verdict .headline', { hasText: basename(path) })
    const [title, location] = (await headline.innerText()).slice(2).toLowerCase().split(/\n+/)
    const [expected] = cli('check', path)
      .replace(`${dirname(path)}/`, '')
      .split('\n')
    t.is(`${location}: ${title}`, expected.toLowerCase())
    t.is(await page.locator('.verdict').count(), 1)
    await page.mouse.wheel(0, 600)
  }
})

test('a large folder is read in full, and damaged input is not checked in part', async (t) => {
  const page = await open(t)
  for (let k = 0; k < 120; k++) saved(`suite/${k}.txt`, '')
  saved('suite/last/run.ndjson', readFileSync(FAILING))
  saved('suite/node_modules/run.ndjson', readFileSync(STUCK))
  await drop(page, join(directory, 'suite'))
  await shown(page, 'suite: ignored 120 files').waitFor()
  t.regex(await page.locator('.verdict').innerText(), /^✕ Safety: violates CommitOwnTerm/)

  const [header, first, ...rest] = readFileSync(FAILING, 'utf8').split(/(?<=\n)/)
  const members = [gzipSync(header + first), gzipSync(rest.join(''))]
  for (const [name, bytes] of [
    ['cut.gz', members[0].subarray(0, -9)],
    ['joined.gz', Buffer.concat(members)],
  ]) {
    await drop(page, saved(name, bytes))
    await shown(page, `${name}: cannot decompress the file`).waitFor()
  }
})

test('a long check shows its progress, and ends when it is canceled or replaced', async (t) => {
  const page = await open(t)
  const [header, timeout] = readFileSync(FAILING, 'utf8').split('\n')
  const terms = Array.from({ length: 500_000 }, (_, k) =>
    timeout.replace('"currentTerm":1', `"currentTerm":${k + 1}`),
  )
  const declared = header.replace('{', '{"options":[],')
  const long = saved('long.ndjson', `${[declared, ...terms].join('\n')}\n`)
  const cancel = () => page.getByRole('button', { name: 'Cancel' }).click()
  await page
    .locator('input[type=file]')
    .setInputFiles([saved('a.ndjson', readFileSync(FAILING)), long])
  await shown(page, /run 2 of 2/).waitFor()
  t.is(await page.getByRole('progressbar').getAttribute('value'), '0.5')
  await choose(page, PASSING)
  for (const end of [cancel, () => choose(page, FAILING)]) {
    await page.locator('input[type=file]').setInputFiles(long)
    await shown(page, /\d\d events read/).waitFor()
    t.is(await page.locator('.verdict').count(), 0)
    const closed = page.workers().at(-1).waitForEvent('close')
    await end()
    await closed
    if (end === cancel) t.is(await page.locator('.results').innerText(), 'The check was canceled.')
  }
  t.regex(await page.locator('.verdict').innerText(), /violates CommitOwnTerm/)
})

test('the stepper opens the action that the verdict names, and the advice can be followed', async (t) => {
  const page = await open(t)
  await choose(page, ETCD)
  await page.locator('.rule').waitFor()
  t.regex(await page.locator('.narration .tla').first().innerText(), /^HandleAppendEntriesResponse/)
  t.regex(await page.locator('.narration').innerText(), /nextIndex\.s1 = 8 \(expected 9\)/)
  t.notRegex(await page.locator('.results').innerText(), /--\w/)
  await page.getByRole('button', { name: /^accept .*next-index-too-low/ }).click()
  await page.locator('.verdict.passed').waitFor()
  await page.locator('.rule').waitFor()
  t.deepEqual(await redTexts(page.locator('.results')), [])
  await page.getByRole('button', { name: 'Undo' }).click()
  await page.locator('.verdict.failed').waitFor()
})

test('the stepper marks a violation on a line that conforms, and no innocent condition', async (t) => {
  const page = await open(t)
  await choose(page, 'traces/monitor/unsafe/stale-read-after-reelection.ndjson')
  await page.locator('.rule').waitFor()
  t.deepEqual(await redTexts(page.locator('.rule')), [])
  t.deepEqual(await page.locator('.chart .error small').allInnerTexts(), ['17'])
  t.regex(await page.locator('.narration').innerText(), /safety: violates ReadFreshness/)
})

test('the stepper shows conditions for a send whose messages are not logged', async (t) => {
  const page = await open(t)
  await choose(page, FAILING)
  await page.locator('.rule').waitFor()
  t.true((await redTexts(page.locator('.rule'))).includes('1 = 3'))
  await page.locator('.chart button', { hasText: /^22/ }).click()
  await page.locator('.narration .tla', { hasText: /^AppendEntries\(/ }).waitFor()
})

test('a long name of a deviation wraps on a phone', async (t) => {
  const page = await open(t, PHONE)
  await choose(page, 'traces/examples/follower-commits-too-far.ndjson')
  const headline = page.locator('.finding h3', { hasText: 'commitIndex-higher' })
  const { x, width } = await headline.boundingBox()
  t.true(x + width < PHONE.viewport.width)
  t.is(await overflow(page), 0)
})

test('long server names get readable labels that differ', async (t) => {
  const page = await open(t, PHONE)
  for (const [k, [name, labels]] of LONG_NAMES.entries()) {
    await choose(page, saved(`renamed${k}.ndjson`, renamed(FAILING, name)))
    t.deepEqual(await page.locator('.chart .columns b').allInnerTexts(), labels)
    t.deepEqual(await page.locator('.node').allInnerTexts(), labels)
    t.true((await page.locator('.node b').first().boundingBox()).height >= 10)
    await page.locator('.node').last().click()
    t.true((await page.getByRole('dialog').innerText()).includes(name(3)))
    t.is(await overflow(page), 0)
  }
})
