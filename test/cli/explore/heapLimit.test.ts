/** Runs `explore` in a process with a small heap, on models that do not fit in it. */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import test from 'ava'
import { sweep } from '../../Sweep.ts'
import { runnableUrl } from '../../../src/cli/io/PackagePaths.ts'

for (const [title, next] of sweep(
  [
    ['many states', "n' = n + 1 /\\ window' = n..(n + 5000)"],
    ['the successors of one state', "n' \\in 1..5000 /\\ window' = n'..(n' + 100000)"],
  ] as const,
  1,
))
  test(`a search stops with exit code 3 and its counts before ${title} fill the heap`, (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'heap-'))
    t.teardown(() => {
      rmSync(directory, { recursive: true })
    })
    const config = join(directory, 'M.cfg')
    writeFileSync(config, 'INIT Init NEXT Next')
    writeFileSync(
      join(directory, 'M.tla'),
      `---- MODULE M ----
EXTENDS Naturals
VARIABLES n, window
Init == n = 0 /\\ window = {}
Next == ${next}
====`,
    )
    const program = fileURLToPath(runnableUrl('src/cli/bin.ts'))
    const args = ['--max-old-space-size=128', program, 'explore', config]
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' })
    t.is(status, 3, stderr)
    t.regex(stdout, /Inconclusive: reached the limit of the JavaScript heap/)
    t.regex(stdout, /^[1-9][\d,]* states? generated, [1-9][\d,]* distinct/m)
  })
