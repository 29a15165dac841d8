import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { defineConfig } from 'vitepress'
import { markdownOf } from './Markdown.ts'
import { longQueries, search } from './search.js'
import { specializedRaft } from './specializedRaft.js'
import { repositoryUrl } from '../../../scripts/site/Links.ts'
import { sidebarOf } from '../../../scripts/site/Sidebar.ts'

const docs = resolve(import.meta.dirname, '../..')

/** Layout overrides for the home page and for pages that need the full width. */
const FRONTMATTER = {
  'index.md': { aside: false, sidebar: false, next: false, pageClass: 'home' },
  'check/in-the-browser.md': { aside: false, pageClass: 'wide' },
  'learn/playground.md': { layout: 'page', sidebar: false },
}

const repository = repositoryUrl(process.env)

const nav = [
  { text: 'Check your Raft', link: '/check/quick-start', activeMatch: '^/check/' },
  { text: 'Learn Raft', link: '/learn/why-consensus', activeMatch: '^/(learn/(?!play)|practice/)' },
  { text: 'Embed', link: '/embed/tutorial', activeMatch: '^/embed/' },
  { text: 'Results', link: '/results/implementations', activeMatch: '^/results/' },
  { text: 'Reference', link: '/reference/command-line', activeMatch: '^/(reference|internals)/' },
  { text: 'Playground', link: '/learn/playground' },
  ...(repository === undefined ? [] : [{ text: 'GitHub', link: repository }]),
]

/** Strips JSON import attributes, because the development server serves JSON as JavaScript. */
const importedJson = {
  name: 'imported-json',
  apply: 'serve',
  transform: (code) => code.replace(/, \{ with: \{ type: ['"]json['"] \} \}/, ''),
}

/**
 * Withdraws VitePress's request to prebundle its dependencies. Vite would look for VitePress in
 * `docs`, but it is installed in `docs/site`. The dependencies are ES modules, and load as they are.
 */
const unbundledTheme = {
  name: 'unbundled-theme',
  enforce: 'post',
  config: ({ optimizeDeps }) => {
    optimizeDeps.include = optimizeDeps.include.filter((name) => !name.startsWith('vitepress > '))
  },
}

/** Gives the pages the ES modules of fp-ts, whose unused functions the bundler can drop. Node needs its CommonJS. */
const smallFpTs = {
  name: 'small-fp-ts',
  apply: 'build',
  enforce: 'pre',
  resolveId(id, importer, { ssr }) {
    const isReplaced = !ssr && id.startsWith('fp-ts/lib/')
    return isReplaced ? this.resolve(id.replace('/lib/', '/es6/'), importer) : null
  },
}

/** An empty icon stops browsers from requesting /favicon.ico, which does not exist. */
const ICON = { rel: 'icon', href: 'data:,' }

/** The development server adds `head` by script, after the browser has requested an icon. */
const earlyIcon = {
  name: 'early-icon',
  apply: 'serve',
  transformIndexHtml: () => [{ tag: 'link', attrs: ICON }],
}

export default defineConfig({
  title: 'raft-conformance',
  description:
    'A purely functional Raft core whose traces are compared with traces generated from TLA+, and a checker for any other Raft',
  lang: 'en',
  head: [['link', ICON]],
  srcDir: docs,
  srcExclude: ['site/**', 'adr/**'],
  outDir: 'build',
  cacheDir: 'node_modules/.cache',
  rewrites: { 'README.md': 'index.md' },
  markdown: markdownOf(process.env),
  transformPageData: ({ relativePath }) => ({ frontmatter: FRONTMATTER[relativePath] ?? {} }),
  vite: {
    worker: { format: 'es', plugins: () => [specializedRaft()] },
    plugins: [earlyIcon, importedJson, longQueries, smallFpTs, unbundledTheme, specializedRaft()],
    // Find the components' dependencies at startup. A later discovery would reload the page.
    optimizeDeps: { entries: ['site/{dropATrace,playground,symbols,timing,worker}/**/*.ts'] },
    // The search index and the specification are large chunks, but both load only on demand.
    build: { chunkSizeWarningLimit: 2_000 },
  },
  themeConfig: {
    nav,
    sidebar: sidebarOf(readFileSync(join(docs, 'README.md'), 'utf8')),
    outline: [2, 3],
    search,
  },
})
