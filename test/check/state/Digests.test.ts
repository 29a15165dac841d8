import test from 'ava'
import { checkTrace } from '../../../src/report/checkTrace.ts'

const header = '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}'
const shows = (server: string, lastApplied: number, digest: string): string =>
  JSON.stringify({ server, state: { lastApplied }, digest })

test('servers with the same lastApplied must report the same digest', async (t) => {
  const same = [header, shows('s1', 0, 'a'), shows('s2', 0, 'a')]
  const conforming = await checkTrace(same.join('\n'))
  t.is(conforming.verdict, 'conforms')
  t.regex(conforming.explanation, /evaluated .*StateMachineSafety 1/)
  const { verdict, line, explanation } = await checkTrace([...same, shows('s3', 0, 'b')].join('\n'))
  t.deepEqual([verdict, line], ['diverges', 4])
  t.regex(
    explanation,
    /: breaks StateMachineSafety at .*\n {2}s3 has state machine digest "b" at lastApplied = 0, but s1 had digest "a" at the same index \(see line 2, server s1\)/,
  )
})

test('a digest without lastApplied is rejected as invalid input', async (t) => {
  const { verdict, explanation } = await checkTrace(`${header}\n{"server":"s1","digest":"a"}`)
  t.is(verdict, 'unusable')
  t.regex(explanation, /has a digest but no state\.lastApplied/)
})
