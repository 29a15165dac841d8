/** `npx ava` runs the quick tests from source. `npm test` passes it the compiled files by name. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isWatchOption, root, watchInputs } from './scripts/build.mjs'

// ava cannot follow the imports of a file with type annotations, so it would miss tests that an edit
// affects. It reruns all selected tests if a file that no test imports changes, so write such a file.
if (process.argv.some(isWatchOption)) {
  void watchInputs(() => {
    mkdirSync(join(root, 'build'), { recursive: true })
    writeFileSync(join(root, 'build', 'last-edit'), new Date().toISOString())
  })
}

export default {
  files: ['test/**/*.test.ts', '!**/*.slow.test.ts'],
  extensions: ['js', 'mjs', 'ts'],
  require: ['./test/prepare.mjs'],
  watchMode: { ignoreChanges: ['**/*.ts', 'build/*/**/*', '{coverage,docs/site/build}/**'] },
  concurrency: 2,
  // Linux counts the CPU time of child processes per process, not per thread.
  workerThreads: false,
  timeout: '30m',
}
