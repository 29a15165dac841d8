/** Operates the playground on a page whose clock runs only when a test advances it. */
import { openPage } from './site.mjs'

export const HEALTHY = '#cluster+s1+s2+s3+s4+s5;quietly+timeout+s1;quietly+deliver'

export const PHONE = { viewport: { width: 390, height: 720 } }

/** Opens the playground at a fragment, and returns the page with its errors and some shortcuts. */
export const openPlayground = async (t, fragment, options) => {
  const opened = await openPage(t, `/learn/playground${fragment}`, {
    isClockPaused: true,
    ...options,
  })
  const { page } = opened
  await page.locator('.playground :is(.node, .notice)').first().waitFor()
  const press = (name) => page.getByRole('button', { name, exact: true }).press('Enter')
  return {
    ...opened,
    press,
    /** Chooses an item from a server's menu. */
    act: async (id, name) => {
      await page.getByRole('button', { name: new RegExp(`^${id}, `) }).press('Enter')
      await page.getByRole('dialog').getByRole('button', { name, exact: true }).press('Enter')
    },
    /** Lets time pass until an element appears, and rejects after a minute of playback. */
    runUntil: async (selector) => {
      for (let frames = 0; (await page.locator(selector).count()) === 0; frames += 1) {
        if (frames === 600) throw new Error(`${selector} did not appear`)
        await page.clock.fastForward(100)
      }
    },
    step: async () => Number(await page.getByRole('slider').inputValue()),
    /** Returns the text of each server's entries. */
    logs: () =>
      page
        .locator('.log')
        .evaluateAll((logs) =>
          logs.map((log) => [...log.querySelectorAll('span')].map((span) => span.textContent)),
        ),
  }
}

/** Returns true if all of an element is inside the window. */
export const isInView = (locator) =>
  locator.evaluate((node) => {
    const { top, bottom } = node.getBoundingClientRect()
    return top >= 0 && bottom <= globalThis.innerHeight
  })
