import test from 'ava'
import { inspectLock, inspectText, showFinding } from '../../../scripts/lint/Tree.ts'

const LOCAL = ['/srv/clone', '/srv/owner']

const found = (file: string, text: string): readonly string[] =>
  inspectText(file, text, LOCAL).map(showFinding)

for (const text of [
  ['// FIX', 'ME later'],
  ['/* eslint-', 'disable */'],
  ['// oxlint-', 'disable-next-line'],
  ['// @ts-', 'ignore'],
  ['/* c8 ', 'ignore next */'],
  ["read('/srv/clone", "/src/raft')"],
  ["read('/srv/owner", "')"],
  ["read('/home/", "alice/x')"],
  ['https://registry', '.example.org/x'],
])
  test(`"${text.join('')}" in a source file is reported with its line number`, (t) => {
    const all = found('src/a.ts', `\n${text.join('')}\n`)
    t.is(all.length, 1)
    t.regex(all[0] ?? '', /^src\/a\.ts:2: ./)
  })

test('text that only resembles a forbidden pattern is not reported', (t) => {
  t.deepEqual(
    found('src/a.ts', 'todos of a/srv/clone and /srv/clones: https://example.org/registry'),
    [],
  )
})

test('Markdown may contain markers of unfinished work, but not local paths', (t) => {
  t.deepEqual(found('README.md', ['FIX', 'ME'].join('')), [])
  t.is(found('README.md', 'cd /srv/clone && npm test').length, 1)
})

test('extraneous packages and registry URLs in a lockfile are reported', (t) => {
  const lock = '{\n"extraneous": true\n"resolved": "https://example.org/a.tgz"\n"version": "1"}'
  t.deepEqual(
    inspectLock('package-lock.json', lock).map(({ line }) => line),
    [2, 3],
  )
})

test('only private files may refer to a path in the private directory', (t) => {
  const directory = 'private'
  for (const [file, text] of [
    ['a.ts', `read('${directory}/traces/a.ndjson')`],
    ['a.ts', `read(join('${directory}', 'traces'))`],
    ['a.mjs', `import '../../build/${directory}/a.js'`],
    ['a.yml', `go-version-file: ${directory}/go.mod`],
    ['a.ts', `new URL('../../${directory}', import.meta.url)`],
    ['a.ts', `read(\`\${root}/${directory}/a.md\`)`],
    ['a.sh', `cat "$ROOT/${directory}/a.md"`],
    ['a.go', `filepath.Join(root, "${directory}")`],
    ['a.md', `https://github.com/owner/repo/blob/main/${directory}/a.md`],
    ['a.md', `[reports](<${directory}>)`],
    ['a.md', `<a href='${directory}'>`],
    ['spec/a.md', `[reports](../${directory})`],
    ['RELEASING.md', `[reports](${directory}/reports)`],
  ] as const) {
    t.regex(found(file, text).join(), /leads into the private directory/, text)
    t.deepEqual(found(`${directory}/${file}`, text), [])
  }
  t.deepEqual(found('a.md', 'a [private key](private-keys.md) in /private/tmp'), [])
})
