#!/usr/bin/env node
/**
 * The package's executable. It is not compiled, so it exists even if npm skipped the build. Otherwise,
 * npm would install no command, and npx would look for a package of this name in the registry.
 */
const program = new URL('../../build/src/cli/bin.js', import.meta.url).href

try {
  await import(program)
} catch (error) {
  // Only a missing module's error has a URL.
  if (!(error instanceof Error && 'url' in error && error.url === program)) throw error
  console.error(
    'raft-conformance is not built. npm skips the build if ignore-scripts is set. In a clone, run "npm run build && npm pack", and install that tarball.',
  )
  process.exitCode = 2
}
