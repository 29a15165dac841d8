import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { anchorOf } from '../../scripts/site/Links.ts'
import { catalog } from '../../test/docs/BugCatalog.ts'

test('every report links to its bugs in the catalog', (t) => {
  const links = catalog.map(
    ({ number, title }) =>
      `[bug ${number}](../../docs/results/common-bugs.md#${anchorOf(`${number}. ${title}`)})`,
  )
  for (const file of readdirSync('private/reports').filter((name) => name !== 'README.md')) {
    const [, listed = ''] =
      /^Catalog: (.+)$/m.exec(readFileSync(`private/reports/${file}`, 'utf8')) ?? []
    for (const link of listed.split(', ')) t.true(links.includes(link), file)
  }
})
