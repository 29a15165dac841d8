/** Checks that the lessons have no dead ends for a reader who does not use the site. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import test from 'ava'
import { pages } from '../../scripts/pages.ts'
import { LOCAL_SITE } from '../../scripts/site/Links.ts'
import { withoutMarkdownOnly } from '../../scripts/site/MarkdownOnly.ts'

const textOf = (page: string): string => readFileSync(page, 'utf8')

const lessons = ['docs/learn', 'docs/practice'].flatMap((directory) =>
  readdirSync(directory).map((name) => join(directory, name)),
)

test('the Next links lead through every lesson once, and end at Write your own Raft', (t) => {
  const chain = ['docs/learn/playground.md']
  for (const page of chain) {
    const [, link] = /^Next: \[.+?\]\((.+?)\)/m.exec(textOf(page)) ?? []
    if (link !== undefined && chain.length <= lessons.length) chain.push(join(dirname(page), link))
  }
  t.deepEqual(chain.toSorted(), lessons.toSorted())
  t.is(chain.at(-1), 'docs/learn/write-your-own-raft.md')
})

test('every page with an interactive component says how to open it', (t) => {
  for (const page of pages().filter((page) => /^<!-- component /m.test(textOf(page))))
    t.true(textOf(page).includes(`<${LOCAL_SITE}/${page.replace(/^docs\/|\.md$/g, '')}`), page)
})

test('every link to a counterexample opens the playground, and its page says how to start it', (t) => {
  for (const page of pages()) {
    const text = textOf(page)
    t.notRegex(text, /counterexamples\/\w+\.ndjson\)/, `${page} links to raw JSON`)
    for (const [, name = ''] of text.matchAll(/playground#break\/(\w+)\)/g)) {
      t.true(existsSync(`docs/site/counterexamples/${name}.ndjson`), `${page}: ${name}`)
      t.true(text.includes('To open a counterexample, first run `npm run site -- dev`'), page)
    }
  }
})

test('the site omits the lines that say how to open it', (t) => {
  t.is(withoutMarkdownOnly('a\n> b <!-- markdown only -->\nc'), 'a\n\nc')
  for (const page of lessons)
    t.false(withoutMarkdownOnly(textOf(page)).includes('npm run site -- dev'), page)
})

test('the commands in the lessons run in a clone, where raft-conformance is not on the PATH', (t) => {
  for (const page of lessons) {
    const visible = textOf(page).replace(/^<!-- run unseen: .*$/gm, '')
    t.notRegex(visible, /(?<!npx )\braft-conformance [a-z-]/, `${page} needs npx`)
    t.notRegex(visible, /^\$ cd /m, `${page} leaves the reader in another directory`)
  }
})
