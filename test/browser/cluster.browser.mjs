/** `npm run demo -- cluster` as a user meets it: the shell, and the page beside it. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, readFileSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { until } from '../../build/examples/store/cluster/Client.js'
import { freePorts } from '../../build/examples/store/cluster/Cluster.js'
import { PATIENCE_MS } from '../../build/test/patience.js'
import { folderOf } from '../../build/test/store/folder.js'
import { openBrowser } from './browser.mjs'

test('a write outlasts a rolling restart, and the page shows servers and verdict as they change', async (t) => {
  const [folder, port] = [folderOf(t), await freePorts()]
  const args = ['scripts/run.mjs', 'demo', 'cluster', '--folder', folder, '--port', port]
  const shell = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] })
  t.teardown(() => shell.kill())
  let said = ''
  shell.stdout.on('data', (text) => (said += text))
  const prompt = () => until('the prompt', () => said.endsWith('\n> ') && said)
  const type = (line) => {
    said = ''
    shell.stdin.write(`${line}\n`)
    return prompt()
  }
  // An election may come between any two words.
  const insist = (line) => until(line, async () => /^(null|")/.test(await type(line)) && said)
  await prompt()
  await insist('set x red')
  t.regex(await type('restart'), /restarted s1 s2 s3 s4 s5/)
  await type('kill s5')
  t.regex(await insist('get x'), /^"red"/)
  await insist('set y 7')

  const browser = await openBrowser()
  t.teardown(() => browser.close())
  const page = await browser.newPage({
    viewport: { width: 900, height: 480 },
    reducedMotion: 'reduce',
  })
  page.setDefaultTimeout(PATIENCE_MS)
  await page.goto(`http://127.0.0.1:${port}`)
  for (const seen of [
    '.head.Leader',
    '.head.Down',
    '.box.committed',
    '.verdict.holds:has-text("conforms")',
  ])
    await page.locator(seen).first().waitFor()
  await page.screenshot({ path: 'build/Cluster.png' })

  const forgets = { server: 's5', action: 'Restart', state: { currentTerm: 0 } }
  // A restart cuts off a line that the kill may have torn; so does this.
  const trace = join(folder, 'traces', 's5.ndjson')
  truncateSync(trace, readFileSync(trace).lastIndexOf('\n') + 1)
  appendFileSync(trace, `${JSON.stringify(forgets)}\n`)
  await page.locator('.verdict:not(.holds):has-text("currentTerm")').waitFor()
  shell.stdin.write('quit\n')
  t.deepEqual(await once(shell, 'close'), [1, null])
})
