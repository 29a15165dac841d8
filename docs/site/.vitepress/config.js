import { resolve } from 'node:path'
import { defineConfig } from 'vitepress'
import { markdownOf } from './markdown.ts'
import { orderOf } from '../../../scripts/site/Order.ts'

const docs = resolve(import.meta.dirname, '../..')

/** Pages that are there for what can be done on them, or for wide tables; the playground has its page for itself. */
const FRONTMATTER = {
  'DropATrace.md': { aside: false, pageClass: 'wide' },
  'Implementations.md': { aside: false, sidebar: false, pageClass: 'wide' },
  'PlainRaft.md': { aside: false, sidebar: false, pageClass: 'wide' },
  'Playground.md': { layout: 'page', sidebar: false },
}

/** While pages are written, what is imported as JSON comes as a script. */
const importedJson = {
  name: 'imported-json',
  apply: 'serve',
  transform: (code) => code.replace(/, \{ with: \{ type: ['"]json['"] \} \}/, ''),
}

export default defineConfig({
  title: 'raft-conformance',
  description: 'Raft, read beside its specification',
  lang: 'en',
  // Without one, browsers ask for a file that is not there.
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
    // The words of all pages, and the specification: each is loaded by who asks for it.
    build: { chunkSizeWarningLimit: 2_000 },
  },
  themeConfig: {
    nav: [{ text: 'Playground', link: '/Playground' }],
    sidebar: orderOf(docs),
    outline: [2, 3],
    search: { provider: 'local' },
  },
})
