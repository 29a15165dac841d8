/** Runs before each test file. A compiled test must load only compiled modules. */
import { enableCompileCache } from 'node:module'
import test from 'ava'

if (test.meta.file.endsWith('.ts')) {
  // The cache saves stripping the types of unchanged files again.
  enableCompileCache()
  await import('./setUpSource.ts')
} else {
  await import('../build/test/setUp.js')
  const { chargeTo } = await import('../build/scripts/running/Costs.js')
  chargeTo(test.meta.file)
}
