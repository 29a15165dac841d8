import { spawnSync } from 'node:child_process'
import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { withTemporaryDirectory } from '../../../scripts/running/Process.ts'
import { runnableUrl } from '../../../src/cli/io/PackagePaths.ts'

const MAIN = runnableUrl('test/proof/main.ts').href

test('without Lean and micromamba, the proof exits with 2 and says how to install Lean', (t) =>
  withTemporaryDirectory((directory) => {
    symlinkSync('/usr/bin/env', join(directory, 'env'))
    symlinkSync('/bin/sh', join(directory, 'sh'))
    const script = `process.exitCode = await (await import('${MAIN}')).main([])`
    const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script], {
      env: { PATH: directory, XDG_CACHE_HOME: directory },
      encoding: 'utf8',
    })
    t.is(status, 2)
    t.regex(
      stderr,
      /The proof needs Lean (\S+), .* elan toolchain install leanprover\/lean4:v\1\n$/,
    )
    return Promise.resolve()
  }))
