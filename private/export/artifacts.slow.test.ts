/** Searches the npm package and the standalone executable, each with a positive control. */
import { execFileSync } from 'node:child_process'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import test from 'ava'
import { buildExecutable } from '../../scripts/binary.ts'
import { withTemporaryDirectory } from '../../scripts/running/Process.ts'
import { LIBRARIES } from '../libraries/runner/Libraries.ts'
import { forgetsVote, toy } from '../libraries/runner/ToyLibrary.ts'
import { PUBLIC_AS_UNDISCLOSED, undisclosedDetailsIn } from './Disclosure.ts'

test('the package has no details of an undisclosed bug', (t) =>
  withTemporaryDirectory(async (directory) => {
    // Skip the prepack build, because these tests are running from its output.
    execFileSync('npm', ['pack', '--ignore-scripts', '--pack-destination', directory], {
      stdio: 'pipe',
    })
    execFileSync('tar', ['-xzf', ...(await readdir(directory))], { cwd: directory })
    const unpacked = join(directory, 'package')
    t.deepEqual(undisclosedDetailsIn(unpacked), [])
    t.regex(undisclosedDetailsIn(unpacked, PUBLIC_AS_UNDISCLOSED).join('\n'), /bugs-found\.md:/)
  }))

test('the standalone executable has no details of an undisclosed bug', (t) =>
  withTemporaryDirectory(async (directory) => {
    await buildExecutable(directory)
    // A made-up bug has a message of the program as its title.
    const title = 'is not embedded in the executable'
    const control = { ...toy, bugs: [{ ...forgetsVote, title }] }
    const found = undisclosedDetailsIn(directory, [...LIBRARIES, control])
    t.deepEqual(
      found.map((leak) => leak.replace(/:\d+:/, ':')),
      [`raft-conformance: ${title}`],
    )
  }))
