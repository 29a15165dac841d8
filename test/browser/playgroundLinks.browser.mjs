/** Browser tests for the playground's links and for the browser's history. */
import { test } from './browser.mjs'
import { HEALTHY, isInView, openPlayground, PHONE } from './playgroundPage.mjs'
import { hasFocus, overflow, violations } from './site.mjs'

const hashOf = (page) => new URL(page.url()).hash

test('a link that is cut off says so at the top of a phone, and opens no other run', async (t) => {
  for (const fragment of [`${HEALTHY};timeo`, '#Commitm', `${HEALTHY};client+s1+%C3%B`]) {
    const { page, errors, press } = await openPlayground(t, fragment, PHONE)
    t.is(await page.locator('.node').count(), 0)
    const notice = page.getByRole('alert')
    t.regex(await notice.innerText(), /^This link is damaged:[^]{20,200}$/)
    t.true(await isInView(notice))
    t.is(await overflow(page), 0)
    await press('Start the tour')
    await page.locator('.tour').waitFor()
    t.deepEqual(errors, [])
  }
})

test('a link to a step opens that step, or says that there is none', async (t) => {
  const { page, step } = await openPlayground(t, '#break/VotesTwice@8:HandleRequestVoteRequest')
  t.is(await step(), 8)
  t.is(await page.locator('.rules [aria-expanded=true]').innerText(), 'HandleRequestVoteRequest')
  for (const [suffix, text] of [
    ['34:UpdateTerm', 'the run starts at step 36'],
    ['999', 'the run ends at step 104'],
  ]) {
    await page.goto(new URL(`#Commitment/Figure8d@${suffix}`, page.url()).href)
    await page.locator('.notice', { hasText: text }).waitFor()
  }
  await page.clock.resume()
  t.deepEqual(await violations(page, { within: '.notice' }), [])
})

test('the skip link moves the focus, and keeps the run and its URL', async (t) => {
  const { page, step } = await openPlayground(t, '#Commitment/Figure8d@42')
  await page.keyboard.press('Tab')
  await page.keyboard.press('Enter')
  t.true(await hasFocus(page.locator('#VPContent')))
  t.is(hashOf(page), '#Commitment/Figure8d@42')
  t.is(await step(), 42)
})

test('Back and Forward show the run in the address bar', async (t) => {
  const { page, errors, press, act } = await openPlayground(t, '')
  const expectRun = async (selector, hash) => {
    await page.locator(selector).first().waitFor()
    t.regex(hashOf(page), hash)
  }
  await press('Skip the tour')
  await act('s2', 'Crash')
  await page.locator('.VPNavBarMenu').getByText('Playground').click()
  await expectRun('.tour', /^$/)
  await page.goBack()
  await expectRun('.free .Down', /crash\+s2/)
  await press('Reset')
  const scenarios = page.getByRole('combobox', { name: 'Scenarios' })
  // Neither of these is a choice, so neither adds to the history.
  await scenarios.press('ArrowDown')
  await scenarios.selectOption('break/VotesTwice')
  await press('Open')
  await expectRun('.prose:has-text("The bug")', /VotesTwice/)
  await page.locator('.playground footer a').click()
  await page.locator('h1', { hasText: 'Terms' }).waitFor()
  await page.goBack()
  await expectRun('.prose:has-text("The bug")', /VotesTwice/)
  await page.goBack()
  await expectRun('.free:not(:has(.Down)) .Leader', /deliver;end$/)
  await page.goBack()
  await expectRun('.free .Down', /crash\+s2/)
  await page.goForward()
  await expectRun('.free:not(:has(.Down)) .Leader', /deliver;end$/)
  t.deepEqual(errors, [])
})

test('the recipient of a URL sees the commit that its sender saw', async (t) => {
  const sender = await openPlayground(t, HEALTHY)
  await sender.press('Send')
  await sender.runUntil('.client .is-committed')
  await sender.page.clock.fastForward(120)
  const recipient = await openPlayground(t, hashOf(sender.page))
  t.is(await recipient.page.locator('.client .is-committed').count(), 1)
  t.is(await recipient.step(), await sender.step())
})

test('a scenario that cannot be downloaded is reported, and the run stays', async (t) => {
  const { page, press } = await openPlayground(t, HEALTHY)
  await page.route('**/Figure8d*', (route) => route.abort())
  const picker = page.getByRole('combobox', { name: 'Scenarios' })
  await picker.selectOption('Commitment/Figure8d')
  await press('Open')
  await page.locator('.notice', { hasText: 'could not be loaded' }).waitFor()
  t.deepEqual([hashOf(page), await picker.inputValue()], [HEALTHY, ''])
  t.is(await page.locator('.node.Leader').count(), 1)
})
