import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import test from 'ava'

test('the command in spec/README.md checks a model', (t) => {
  const [, args = ''] =
    /^npx raft-conformance (.*)/m.exec(readFileSync('spec/README.md', 'utf8')) ?? []
  const output = execFileSync(process.execPath, ['build/src/cli/bin.js', ...args.split(' ')], {
    encoding: 'utf8',
  })
  t.regex(output, /No violation found\. Every reachable state was checked/)
})
