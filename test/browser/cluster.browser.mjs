/** An end-to-end test of the shell and the dashboard of `npm run demo -- cluster`. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, readFileSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { waitFor } from '../../build/examples/store/cluster/Client.js'
import { reservePorts } from '../../build/examples/store/cluster/Cluster.js'
import { temporaryDirectory } from '../../build/test/store/temporaryDirectory.js'
import { newPage, test } from './browser.mjs'

test('a write survives a rolling restart, and the dashboard tracks the servers and the verdict', async (t) => {
  const [directory, port] = [temporaryDirectory(t), await reservePorts()]
  const args = ['scripts/run.mjs', 'demo', 'cluster', '--folder', directory, '--port', port]
  const shell = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] })
  t.teardown(() => shell.kill())
  let output = ''
  shell.stdout.on('data', (text) => (output += text))
  const prompt = () => waitFor('the prompt', () => output.endsWith('\n> ') && output)
  const type = (line) => {
    output = ''
    shell.stdin.write(`${line}\n`)
    return prompt()
  }
  // Retry until the command succeeds, because an election can interrupt any command.
  const retry = (line) => waitFor(line, async () => /^(null|")/.test(await type(line)) && output)
  await prompt()
  await retry('set x red')
  t.regex(await type('restart'), /restarted s1 s2 s3 s4 s5/)
  await waitFor('the dashboard to see s5', async () => {
    const { servers } = await (await fetch(`http://127.0.0.1:${port}/live.json`)).json()
    return servers.at(-1)?.[1].log.length > 0
  })
  await type('kill s5')
  t.regex(await retry('get x'), /^"red"/)
  await retry('set y 7')

  const page = await newPage(t, {
    viewport: { width: 900, height: 480 },
    reducedMotion: 'reduce',
  })
  await page.goto(`http://127.0.0.1:${port}`)
  for (const selector of [
    '.node.Leader',
    '.server:has(.node.Down) .box',
    '.box.committed',
    '.verdict.holds:has-text("so far")',
  ])
    await page.locator(selector).first().waitFor()
  await page.screenshot({ path: 'build/Cluster.png' })

  const s5 = `s5@127.0.0.1:${port + 50}`
  const lostTerm = { server: s5, action: 'Restart', state: { currentTerm: 0 } }
  // The kill may have left a partial last line. Truncate it, as a restarting server does.
  const trace = join(directory, 'traces', `${s5.replace(':', '_')}.ndjson`)
  truncateSync(trace, readFileSync(trace).lastIndexOf('\n') + 1)
  appendFileSync(trace, `${JSON.stringify(lostTerm)}\n`)
  await page.locator('.verdict:not(.holds):has-text("currentTerm")').waitFor()
  shell.stdin.write('quit\n')
  t.deepEqual(await once(shell, 'close'), [1, null])
})
