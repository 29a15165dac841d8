import { resolve } from 'node:path'
import { defineConfig } from 'vitepress'
import { markdownOf } from './markdown.ts'
import { sidebarOf } from '../../../scripts/site/Sidebar.ts'

const docs = resolve(import.meta.dirname, '../..')

/** Layout overrides for pages that need the full width for an interactive component or a table. */
const FRONTMATTER = {
  'DropATrace.md': { aside: false, pageClass: 'wide' },
  'Implementations.md': { aside: false, sidebar: false, pageClass: 'wide' },
  'PlainRaft.md': { aside: false, sidebar: false, pageClass: 'wide' },
  'Playground.md': { layout: 'page', sidebar: false },
}

/** Strips JSON import attributes, because the development server serves JSON as JavaScript. */
const importedJson = {
  name: 'imported-json',
  apply: 'serve',
  transform: (code) => code.replace(/, \{ with: \{ type: ['"]json['"] \} \}/, ''),
}

export default defineConfig({
  title: 'raft-conformance',
  description: 'The Raft consensus algorithm, explained alongside its TLA+ specification',
  lang: 'en',
  // An empty icon stops browsers from requesting /favicon.ico, which does not exist.
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  srcDir: docs,
  srcExclude: ['site/**'],
  outDir: 'build',
  cacheDir: 'node_modules/.cache',
  rewrites: {
    'README.md': 'index.md',
    'adr/README.md': 'adr/index.md',
    'reports/README.md': 'reports/index.md',
  },
  markdown: markdownOf(process.env),
  transformPageData: ({ relativePath }) => ({ frontmatter: FRONTMATTER[relativePath] ?? {} }),
  vite: {
    worker: { format: 'es' },
    plugins: [importedJson],
    // The search index and the specification are large chunks, but both load only on demand.
    build: { chunkSizeWarningLimit: 2_000 },
  },
  themeConfig: {
    nav: [{ text: 'Playground', link: '/Playground' }],
    sidebar: sidebarOf(docs),
    outline: [2, 3],
    search: { provider: 'local' },
  },
})
