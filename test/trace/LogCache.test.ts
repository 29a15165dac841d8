import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import { flatMap, isLeft, mapLeft } from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { checkTrace } from '../../src/report/checkTrace.ts'
import { decodeValue } from '../../src/trace/explain.ts'
import { parseJson } from '../../src/trace/Json.ts'
import type { NumberedText } from '../../src/trace/Lines.ts'
import { TraceLine } from '../../src/trace/RaftTrace.ts'
import { withLogCache } from '../../src/trace/LogCache.ts'

const decode = ({ text, number }: NumberedText) =>
  pipe(
    parseJson(text),
    flatMap((value) => decodeValue(TraceLine, 'the line', value)),
    mapLeft((message) => ({ line: number, message })),
  )

/**
 * Returns a log whose commands contain text that resembles the end and the start of a log array.
 */
const logOf = (length: number) =>
  Array.from({ length }, (_, k) => ({ term: 1, value: `${k}"}],"log":[\\` }))

const anyLog = fc.integer({ min: 40, max: 44 }).map(logOf)
const anyLine = fc
  .record(
    {
      note: fc.record({ log: anyLog }),
      server: fc.constant('s1'),
      state: fc.record({ log: anyLog }),
    },
    { requiredKeys: ['server'] },
  )
  .map((line) => JSON.stringify(line))

/**
 * Generates lines that are corrupted near the end, where the cached prefix meets the new entries.
 */
const damagedLine = fc
  .tuple(
    anyLine,
    fc.nat(150),
    fc.nat(2),
    fc.constantFrom('', ',', ']', ' ', '7', ',{}', '],"log":['),
  )
  .map(([text, back, cut, put]) => text.split('').toSpliced(-back, cut, put).join(''))

testProp(
  'the log cache does not change decoded lines or error messages',
  [fc.array(fc.oneof(anyLine, damagedLine), { minLength: 10 })],
  (t, texts) => {
    const lines = texts.map((text, number) => ({ text, number }))
    t.is(JSON.stringify(lines.map(withLogCache(decode))), JSON.stringify(lines.map(decode)))
  },
)

test('a log that extends an earlier log shares its entry objects', (t) => {
  const sharing = withLogCache(decode)
  const [first, second] = [40, 42].map((length) => {
    const text = JSON.stringify({ server: 's1', state: { log: logOf(length) } })
    const line = sharing({ text, number: 1 })
    return isLeft(line) ? [] : line.right.state?.log
  })
  t.deepEqual(second, logOf(42))
  t.is(second?.[39], first?.[39])
})

test('check detects a changed entry in a long log that was cached earlier', async (t) => {
  const shown = (log: unknown) => ({ server: 's1', state: { log } })
  const verdictOn = (last: unknown) =>
    checkTrace(
      [
        { format: 'raft-trace', version: 1, servers: ['s1'], options: [] },
        { server: 's1', actions: ['Timeout', 'BecomeLeader'], state: { currentTerm: 1 } },
        ...[40, 42].map((length) => ({ ...shown(logOf(length)), action: 'ClientRequest' })),
        { ...shown(last), action: 'Restart' },
      ]
        .map((line) => JSON.stringify(line))
        .join('\n'),
    )
  t.like(await verdictOn(logOf(42)), { verdict: 'passed' })
  for (const index of [0, 20, 40, 41])
    t.like(await verdictOn(logOf(42).with(index, { term: 1, value: 'other' })), {
      verdict: 'failed',
      line: 5,
    })
})
