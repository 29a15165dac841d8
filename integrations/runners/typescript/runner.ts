/** Runs the Raft test vectors (docs/Vectors.md) on your Raft: node runner.ts FILE... */
import { readFileSync } from 'node:fs'
import process from 'node:process'
import { difference } from './difference.ts'
import { play } from './raft.ts' // Yours: takes a vector, gives what came of its input.

/** The options that your Raft has. */
const OPTIONS: readonly string[] = []
/** The fields that it has not. */
const IGNORED = ['durable', 'applied']

type Vector = Parameters<typeof play>[0] &
  Record<'id' | 'why' | 'level', string> &
  Record<'options' | 'unless', string[]> & { expect: unknown }

const verdict = (vector: Vector) => {
  const has = (option: string) => OPTIONS.includes(option)
  if (!vector.options.every(has) || vector.unless.some(has)) return 'skipped'
  const found = difference(vector.expect, play(vector), IGNORED)
  if (found === undefined) return 'passed'
  const word = vector.level === 'must' ? 'failed' : 'differed'
  process.stdout.write(`${vector.id} ${word} at ${found}\n  ${vector.why}\n`)
  return word
}

const counts = { passed: 0, failed: 0, differed: 0, skipped: 0 }
for (const file of process.argv.slice(2))
  for (const vector of JSON.parse(readFileSync(file, 'utf8')) as Vector[]) counts[verdict(vector)]++
const sums = Object.entries(counts).map(([word, count]) => `${count} ${word}`)
process.stdout.write(`${sums.join(', ')}\n`)
process.exitCode = counts.failed > 0 || counts.passed === 0 ? 1 : 0
