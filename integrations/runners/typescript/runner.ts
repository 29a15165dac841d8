/**
 * Runs the Raft test vectors against your implementation. See docs/check/test-vectors.md.
 *
 * Usage: node runner.ts FILE...
 */
import { readFileSync } from 'node:fs'
import process from 'node:process'
import { deniesVoteInSameTerm, difference } from './difference.ts'
import { play } from './raft.ts' // You provide play, which returns the resulting state and messages.

/** The options that your implementation enables. */
const OPTIONS: readonly string[] = []
/** The fields to leave out of the comparison, because your implementation does not report them. */
const IGNORED = ['durable', 'applied']
/** Whether denying a vote may reset the election timer. */
const ACCEPT_RESET_ON_DENIED_VOTE = false as boolean

const RESET = 'electionTimerReset'

type Vector = Parameters<typeof play>[0] &
  Record<'id' | 'why' | 'level', string> &
  Record<'options' | 'unless', string[]> & {
    expect: { after: { currentTerm: number }; sent: object[]; [RESET]?: boolean }
  }

/** Maps each heading of the summary to the names that follow it. */
const notes = {
  'Allowed extra timer resets on': new Set<string>(),
  'Skipped the vectors that need': new Set<string>(),
  'Untested fields': new Set(IGNORED),
}

/** Describes a missing reset of the election timer, or a reset on a denied vote. */
const timerFault = (
  { input, before, expect }: Vector,
  result: Readonly<Record<string, unknown>>,
) => {
  const [expected, got] = [expect[RESET], result[RESET]]
  if (expected === undefined || expected === got || IGNORED.includes(RESET)) return undefined
  const isDenial = deniesVoteInSameTerm(input.action, before, expect.after, expect.sent)
  if (typeof got !== 'boolean') notes['Untested fields'].add(RESET)
  else if (expected || (isDenial && !ACCEPT_RESET_ON_DENIED_VOTE))
    return difference(expected, got, [], `/${RESET}`)
  else notes['Allowed extra timer resets on'].add(input.action)
  return undefined
}

const verdict = (vector: Vector) => {
  const has = (option: string) => OPTIONS.includes(option)
  const missing = vector.options.filter((option) => !has(option))
  for (const option of missing) notes['Skipped the vectors that need'].add(option)
  if (missing.length > 0 || vector.unless.some(has)) return 'skipped'
  const result = play(vector)
  const differs = difference(vector.expect, result, [...IGNORED, RESET])
  const found = differs ?? timerFault(vector, result)
  if (found === undefined) return 'passed'
  const outcome = differs !== undefined && vector.level === 'may' ? 'differed' : 'failed'
  process.stdout.write(`${vector.id} ${outcome} at ${found}\n  ${vector.why}\n`)
  return outcome
}

const counts = { passed: 0, failed: 0, differed: 0, skipped: 0 }
for (const file of process.argv.slice(2))
  for (const vector of JSON.parse(readFileSync(file, 'utf8')) as Vector[]) counts[verdict(vector)]++
for (const [heading, names] of Object.entries(notes))
  if (names.size > 0) process.stdout.write(`${heading}: ${[...names].sort().join(', ')}\n`)
const totals = Object.entries(counts).map(([outcome, count]) => `${count} ${outcome}`)
process.stdout.write(`${totals.join(', ')}\n`)
process.exitCode = counts.failed > 0 || counts.passed === 0 ? 1 : 0
