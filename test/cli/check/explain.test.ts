/** Tests `check --explain`, which shows how the checker interpreted one trace line. */
import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { specIo } from '../specIo.ts'

const run = [
  '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}',
  '{"server":"s1","state":{"currentTerm":1}}',
  '{"server":"s2","action":"Timeout","state":{"currentTerm":1},"sent":[]}',
  '',
].join('\n')

const explain = async (line: string) => {
  const { io, stdout, stderr } = specIo({ 'run.ndjson': run })
  const code = await main(['check', 'run.ndjson', '--explain', line], io)
  return { code, stdout: stdout(), stderr: stderr() }
}

test('--explain shows the matched actions, the compared fields, and the changed variables', async (t) => {
  const { code, stdout } = await explain('2')
  t.is(code, 0)
  t.regex(
    stdout,
    /^run\.ndjson:2: matches Timeout on server s1\n {2}compared +state\.currentTerm\n/,
  )
  t.regex(stdout, /\n {2}role: "Follower" -> "Candidate"\n/)
})

test('--explain shows the reasons for a deviation other than the first', async (t) => {
  const disabled = '{"server":"s3","action":"ApplyEntry","state":{"lastApplied":0}}'
  const { io, stdout } = specIo({ 'run.ndjson': `${run}${disabled}\n${disabled}\n` })
  t.is(await main(['check', 'run.ndjson', '--explain', '5'], io), 1)
  t.regex(
    stdout(),
    /^run\.ndjson:5: matches no action .*, except for ApplyEntry.*\n {2}ApplyEntry\("s3"\) is not enabled/,
  )
})

test('--explain rejects a line number past the end of the trace', async (t) => {
  const { code, stderr } = await explain('9')
  t.is(code, 2)
  t.regex(stderr, /^run\.ndjson:9: cannot explain this line because it is not an event/)
})
