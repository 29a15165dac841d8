/** Runs before each test file. It is JavaScript, so that it loads on Node 20 without a build. */
import module from 'node:module'
import test from 'ava'

if (!test.meta.file.endsWith('.ts')) {
  await import('../build/test/setUp.js')
} else if (process.features.typescript) {
  // The cache saves stripping the types of unchanged files again.
  module.enableCompileCache()
  await import('./setUpSource.ts')
} else {
  throw new Error(
    `Node ${process.versions.node} cannot run tests from source. Use Node 24 or later, or run "npm test -- FILE".`,
  )
}
