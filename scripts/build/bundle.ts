/**
 * The last build step. Bundles the command-line program into one script with a V8 code cache, which
 * reduces startup time (docs/adr/0023-start-up.md).
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import process from 'node:process'
import { fileURLToPath } from 'node:url'
import { build, type Plugin } from 'esbuild'
import { BUNDLE, codeCacheOf, loadBundle } from '../../src/cli/Bundled.ts'
import { EXIT_INVALID_INPUT } from '../../src/cli/ExitCode.ts'
import { setV8Flags } from '../../src/cli/V8Flags.ts'
import { licensesIn } from './Licenses.ts'

const outfile = fileURLToPath(BUNDLE)
const directory = dirname(outfile)

/**
 * An esbuild plugin that rewrites `import.meta.url`, so that each bundled module still resolves
 * paths from its original location.
 */
const originalUrls: Plugin = {
  name: 'original module URLs',
  setup: (bundler) => {
    bundler.onLoad({ filter: /build.src.cli/ }, ({ path }) => {
      const url = `new URL(${JSON.stringify(relative(directory, path))}, bundleUrl).href`
      return { contents: readFileSync(path, 'utf8').replaceAll('import.meta.url', url) }
    })
  },
}

rmSync(directory, { recursive: true, force: true })
const { metafile } = await build({
  stdin: {
    contents:
      "export { main, workerMain } from './program.js'; export { exitOnWriteErrors, nodeIo } from './io/nodeIo.js'",
    resolveDir: 'build/src/cli',
  },
  outfile,
  bundle: true,
  metafile: true,
  platform: 'node',
  format: 'cjs',
  minifyWhitespace: true,
  logLevel: 'warning',
  plugins: [originalUrls],
  // Prefer ES module builds, because esbuild can remove their unused code.
  alias: { 'fp-ts/lib': 'fp-ts/es6' },
  mainFields: ['module', 'main'],
  external: ['#specification', 'tinypool', 'web-tree-sitter'],
  supported: { 'dynamic-import': false, 'import-attributes': false },
  define: { 'import.meta.resolve': 'packageUrl' },
  banner: {
    js: `(function (require, bundleUrl) { 'use strict'
const module = {}
const packageUrl = (name) => require('node:url').pathToFileURL(require.resolve(name)).href;`,
  },
  footer: { js: 'return module.exports })' },
})
writeFileSync(join(directory, 'THIRD-PARTY-LICENSES'), licensesIn(metafile).join('\n\n\n'))

// V8 compiles functions lazily, so check one trace to fill the code cache. Any verdict will do,
// but a specification that does not load must fail the build, because every command would fail too.
const { main, nodeIo, script } = loadBundle()
const silent = {
  ...nodeIo(),
  environment: {},
  stderrIsTerminal: false,
  stdout: () => Promise.resolve(),
}
const status = await main(['check', 'traces/examples/old-term-committed.ndjson'], silent)
if (status === EXIT_INVALID_INPUT) process.exitCode = 1
writeFileSync(codeCacheOf('main'), script.createCachedData())
setV8Flags()
writeFileSync(codeCacheOf('worker'), script.createCachedData())
