/** The comments on a server's fields cite invariants by name, so renaming one must fail a test. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'

const properties = readFileSync('spec/Safety.tla', 'utf8').match(/^\w+(?= ==)/gm) ?? []

const proof = ['Core', 'Raft', 'Rules']
  .map((name) => join('spec/proof', name))
  .flatMap((directory) => readdirSync(directory).map((name) => join(directory, name)))
  .filter((file) => file.endsWith('.lean'))
  .map((file) => readFileSync(file, 'utf8'))
  .join('\n')

const fields = [...proof.matchAll(/^structure (\w+).*\n((?: .*\n)+)/gm)].flatMap(
  ([, structure = '', body = '']) =>
    (body.match(/(?<=^ {2})\w+/gm) ?? []).map((field) => `${structure}.${field}`),
)

test('the specification or the proof defines every invariant that Server.ts cites', (t) => {
  const cited = readFileSync('src/raft/Server.ts', 'utf8').match(/(?<=\(`)[\w.]+(?=`\))/g) ?? []
  const defined = new Set([...properties, ...fields])
  t.true(cited.length > 0)
  t.deepEqual(
    cited.filter((name) => !defined.has(name)),
    [],
  )
})
