import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { generated, existingFiles } from '../../scripts/generate.ts'

for (const [name, kind] of Object.entries(generated))
  test(`the generated files are up to date (npm run generate -- ${name})`, async (t) => {
    const texts = await kind.texts()
    t.true(texts.size > 0)
    t.deepEqual([...texts.keys()].sort(), existingFiles(kind))
    for (const [file, text] of texts)
      t.is(readFileSync(join(kind.directory, file), 'utf8'), text, file)
  })
