import { execFileSync } from 'node:child_process'
import test from 'ava'

test('a report can be written to an unnamed pipe, which has no real path', (t) => {
  const trace = 'traces/examples/follower-commits-rightly.ndjson'
  const command = `node build/src/cli/bin.js check ${trace} --junit /dev/fd/1 | cat`
  t.regex(execFileSync('sh', ['-c', command], { encoding: 'utf8' }), /<testsuites tests="1"/)
})
