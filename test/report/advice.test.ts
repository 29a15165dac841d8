/** Tests that a report names the likely cause first, and gives only advice that applies to its input. */
import { readFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import test from 'ava'
import { checkFiles, checkText, RUNS, traceOf } from '../cli/check/RunCheck.ts'
import { checkOnSite } from '../site/dropATrace/checkOnSite.ts'

const caseNamed = (name: string): string => readFileSync(`test/report/cases/${name}.ndjson`, 'utf8')

test('an unconfirmed read gets the fix for the bug, and no way to silence it', async (t) => {
  const read = caseNamed('removed-leader-confirms-read')
  for (const files of [{ read }, { read, other: traceOf(RUNS.suspicious) }]) {
    const { code, stdout } = await checkFiles(files, '--separate-runs')
    t.is(code, 1)
    t.regex(stdout, /\n {2}Next: serve a read only after a quorum of the current voters/)
    t.notRegex(stdout, /--accept \S*ServeRead/)
  }
})

test('a safe step that an option explains gets that option as its cause', async (t) => {
  const trace = caseNamed('needs-progress-reset')
  const { code, stdout } = await checkText(trace)
  t.is(code, 1)
  t.regex(stdout, /matches with the option ProgressReset\. Add it to "options"/)
  t.notRegex(stdout, /a rejection or a timer|--accept/)
  t.is((await checkText(trace.replace('"options":[', '$&"ProgressReset",'))).code, 0)
})

test("a leader that counts a follower's own snapshot has a named deviation, unless it counts more", async (t) => {
  const trace = caseNamed('snapshot-base-acknowledged')
  t.regex((await checkText(trace)).stdout, /^\S+:20: .*\(suspicious: match-index-inferred\)/)
  const beyond = trace.replace(/"matchIndex":\{"s1":1\}(?=.*\n$)/, '"matchIndex":{"s1":2}')
  t.regex((await checkText(beyond)).stdout, /\(unexplained: \w+\.matchIndex-higher\)/)
})

test("a pass of etcd's log is short, and asks for no field or header", async (t) => {
  const log = readFileSync('traces/libraries/etcd-3.7.0-trace-log.ndjson', 'utf8')
  const { code, stdout } = await checkText(log)
  t.is(code, 0)
  t.is(stdout.trimEnd().split('\n').length, 5)
  t.notRegex(stdout, /header|declare|not logged/)
})

test('an archive is called an archive', async (t) => {
  const trace = traceOf(RUNS.conforming)
  const tarHeader = `${'run.ndjson'.padEnd(257, '\0')}ustar`.padEnd(512, '\0')
  const zip = Buffer.concat([Buffer.from('PK\x03\x04\x14\0\0\0\b\0'), gzipSync(trace).subarray(10)])
  for (const content of [zip, tarHeader + trace, gzipSync(tarHeader + trace)]) {
    const { summary } = await checkOnSite({ run: content })
    t.regex(summary.first?.headline ?? '', /^the file is an archive, expected a trace; unpack it/)
  }
})
