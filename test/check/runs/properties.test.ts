/** The boundary cases of the properties in Figure 3, in traces that log only states. */
import test from 'ava'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import { checkedRunOf } from '../TestTraces.ts'

const header = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }

/** Returns a builder of lines. In a log such as `1a 2b`, `2b` is command b from term 2. */
const inRole =
  (role: 'Follower' | 'Leader') =>
  (server: string, currentTerm: number, entries = '', more: ObservedState = {}): TraceLine => {
    const log = (entries.match(/\w+/g) ?? []).map((text) => ({
      term: Number(text[0]),
      value: text.slice(1),
    }))
    return { server, state: { role, currentTerm, log, commitIndex: 0, ...more } }
  }
const follower = inRole('Follower')
const leader = inRole('Leader')

/** Returns a function that tells whether one more line after `before` violates `property`. */
const violates =
  (property: string, ...before: readonly TraceLine[]) =>
  async (line: TraceLine): Promise<boolean> => {
    const { safety } = await checkedRunOf([header, ...before, line], { safetyOnly: true })
    return safety.violations.some(({ rule }) => rule === property)
  }

test('Election Safety rejects a second leader in a term, even after the first steps down', async (t) => {
  const isViolation = violates('ElectionSafety', leader('s1', 2), follower('s1', 2))
  t.true(await isViolation(leader('s2', 2)))
  t.false(await isViolation(leader('s2', 3)))
  t.false(await isViolation(leader('s1', 2)))
})

test('Leader Append-Only lets a follower overwrite or delete entries, but not a leader', async (t) => {
  const isViolation = violates('LeaderAppendOnly', leader('s1', 2, '1a 2b'))
  t.true(await isViolation(leader('s1', 2, '1a')))
  t.false(await isViolation(leader('s1', 2, '1a 2b 2c')))
  t.false(await isViolation(follower('s1', 3, '1a')))
  // An entry that is replaced within its term has the same index and term as the original.
  t.true(await violates('LogMatching', leader('s1', 2, '1a 2b'))(leader('s1', 2, '1a 2c')))
})

test('Log Matching rejects logs that share an index and term but differ up to that index', async (t) => {
  const isViolation = violates('LogMatching', follower('s1', 3, '1a 2b'))
  t.true(await isViolation(follower('s2', 3, '1x 2b')))
  t.true(await isViolation(follower('s2', 3, '1a 2c')))
  t.false(await isViolation(follower('s2', 3, '1a 3c')))
  t.false(await isViolation(follower('s2', 3, '1a 2b 3c')))
})

test('Log Matching also checks the first newly appended entry', async (t) => {
  const isViolation = violates('LogMatching', follower('s1', 2, '1a 2b'), follower('s2', 2, '1a'))
  t.true(await isViolation(follower('s2', 2, '1a 2c')))
})

test('Leader Completeness rejects a later leader that lacks a committed entry', async (t) => {
  const isViolation = violates('LeaderCompleteness', leader('s1', 2, '2a 2b', { commitIndex: 2 }))
  t.true(await isViolation(leader('s2', 3, '2a')))
  t.true(await isViolation(leader('s2', 5)))
  t.false(await isViolation(leader('s2', 3, '2a 2b')))
})

test('Leader Completeness uses the term in which an entry was committed, not created', async (t) => {
  const isViolation = violates('LeaderCompleteness', leader('s1', 4, '1a 4b', { commitIndex: 2 }))
  t.false(await isViolation(leader('s2', 3)))
  t.true(await isViolation(leader('s2', 5)))
})

test('State Machine Safety rejects applying an entry that differs from the committed entry', async (t) => {
  const isViolation = violates('StateMachineSafety', leader('s1', 2, '1a 2b', { commitIndex: 2 }))
  t.true(await isViolation(follower('s3', 3, '1a 3c', { commitIndex: 2, lastApplied: 2 })))
  t.false(await isViolation(follower('s3', 3, '1a 3c', { commitIndex: 1, lastApplied: 1 })))
})

test('servers with the same lastApplied must report the same digest', async (t) => {
  const shows = (server: string, digest: string) => ({ server, state: { lastApplied: 0 }, digest })
  const isViolation = violates('StateMachineDigest', shows('s1', 'a'), shows('s2', 'a'))
  t.true(await isViolation(shows('s3', 'b')))
  t.false(await isViolation(shows('s3', 'a')))
})

test('two long digests are printed from their first difference', async (t) => {
  const lines = ['s1', 's2'].map((server) => ({
    server,
    state: { lastApplied: 0 },
    digest: `${'"v", '.repeat(20)}only-${server}${', "v"'.repeat(20)}`,
  }))
  const { explanation } = await checkTrace(
    [header, ...lines].map((line) => JSON.stringify(line)).join('\n'),
  )
  t.regex(explanation, /s1 has the digest \.\.\. .*only-s1.*, but s2 has \.\.\. .*only-s2/)
})

test('a digest without lastApplied is rejected as invalid input', async (t) => {
  const { verdict, explanation } = await checkTrace(
    `${JSON.stringify(header)}\n{"server":"s1","digest":"a"}`,
  )
  t.is(verdict, 'unusable')
  t.regex(explanation, /has a digest but no state\.lastApplied/)
})
