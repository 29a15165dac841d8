/** The last step of the build: the program as one script, which starts sooner (docs/adr/0023-start-up.md). */
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build, type Plugin } from 'esbuild'
import { BUNDLE, COMPILED, loadBundle } from '../../src/cli/bundled.ts'
import { licencesIn } from './licences.ts'

const outfile = fileURLToPath(BUNDLE)
const folder = dirname(outfile)

/** Each module finds files from where it lies itself. */
const ownUrls: Plugin = {
  name: 'own URLs',
  setup: (bundler) => {
    bundler.onLoad({ filter: /build.src.cli/ }, ({ path }) => {
      const url = `new URL(${JSON.stringify(relative(folder, path))}, bundleUrl).href`
      return { contents: readFileSync(path, 'utf8').replaceAll('import.meta.url', url) }
    })
  },
}

rmSync(folder, { recursive: true, force: true })
const { metafile } = await build({
  stdin: {
    contents: "export { main } from './program.js'; export { nodeIo } from './io/nodeIo.js'",
    resolveDir: 'build/src/cli',
  },
  outfile,
  bundle: true,
  metafile: true,
  platform: 'node',
  format: 'cjs',
  minifyWhitespace: true,
  logLevel: 'warning',
  plugins: [ownUrls],
  // Of their ES modules, what is not used can be left out.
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
writeFileSync(join(folder, 'THIRD-PARTY-LICENSES'), licencesIn(metafile).join('\n\n\n'))

// V8 compiles a function when it is first called. Whatever the verdict is, tests tell.
const { main, nodeIo, script } = loadBundle()
const silent = {
  ...nodeIo(),
  environment: {},
  stderrIsTerminal: false,
  stdout: () => Promise.resolve(),
}
await main(['check', 'traces/examples/old-term-committed.ndjson'], silent)
writeFileSync(COMPILED, script.createCachedData())
