/** Specifications that are drawn at random, explored by our engine, with and without memo, and by TLC. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import fc from 'fast-check'
import { answerTo, constrained } from '../tla/generated/Answers.ts'
import type { Answer, Counts } from '../tla/generated/Answers.ts'
import { choices, joined, specification } from '../tla/generated/Specifications.ts'
import type { Choices } from '../tla/generated/Specifications.ts'
import { inTemporaryFolder } from '../../scripts/running/Process.ts'
import { tlcAnswer } from './Explorations.ts'
import type { Judgement, Task } from './Task.ts'

const SPECIFICATIONS = 3000
/** Specifications in one module, so that the start of TLC is paid once. */
const AT_ONCE = 100

interface Case {
  readonly subject: string
  readonly choices: Choices
  readonly answer: Answer
}

const show = ({ generated, distinct, depth }: Counts): string =>
  `${String(generated)} generated, ${String(distinct)} distinct, depth ${String(depth)}`

/** The counts of specifications that are explored as one. */
const total = (all: readonly Counts[]): Counts =>
  all.reduce((sum, { generated, distinct, depth }) => ({
    generated: sum.generated + generated,
    distinct: sum.distinct + distinct,
    depth: Math.max(sum.depth, depth),
  }))

const answerOfTlc = (jar: string, cases: readonly Case[]): Promise<string> =>
  inTemporaryFolder(async (folder) => {
    const job = { spec: join(folder, 'Generated.tla'), config: join(folder, 'Generated.cfg') }
    writeFileSync(job.spec, joined(cases.map((each) => each.choices)))
    writeFileSync(job.config, constrained)
    const answer = await tlcAnswer(jar, { ...job, libraries: [] })
    return answer.verdict === 'holds' ? show(answer) : answer.verdict
  })

const judgement = ({ subject, answer }: Case): Judgement => ({
  ...{ subject, agrees: true, answer: answer.isSafe ? 'holds' : 'is violated' },
  kinds: (answer.counts.distinct > 1 ? ['of several states', ...answer.constructs] : []).map(
    (kind) => `generated: ${kind}`,
  ),
})

/** Where the totals differ, each half is judged by itself, down to the specification at fault. */
const judgeAll = async (jar: string, cases: readonly Case[]): Promise<readonly Judgement[]> => {
  const [first] = cases
  if (first === undefined) return []
  const ours = show(total(cases.map(({ answer }) => answer.counts)))
  const tlc = await answerOfTlc(jar, cases)
  if (ours === tlc) return cases.map(judgement)
  if (cases.length === 1) {
    const answer = `built-in: ${ours}; TLC: ${tlc}\n${specification(first.choices)}`
    return [{ subject: first.subject, agrees: false, answer }]
  }
  const half = Math.ceil(cases.length / 2)
  return [
    ...(await judgeAll(jar, cases.slice(0, half))),
    ...(await judgeAll(jar, cases.slice(half))),
  ]
}

const judgeBatch = async (jar: string, seed: number): Promise<readonly Judgement[]> => {
  const cases: Case[] = []
  const wrong: Judgement[] = []
  for (const [k, drawn] of fc.sample(choices, { seed, numRuns: AT_ONCE }).entries()) {
    const subject = `specification ${String(k)} of seed ${String(seed)}`
    const answer = await answerTo(drawn)
    if (answer._tag === 'Left') wrong.push({ subject, agrees: false, answer: answer.left })
    else cases.push({ subject, choices: drawn, answer: answer.right })
  }
  return [...wrong, ...(await judgeAll(jar, cases))]
}

/** The same counts of states, and of those within an invariant: so also whether it holds. */
export const generatedTasks = (jar: string): readonly Task[] =>
  Array.from({ length: SPECIFICATIONS / AT_ONCE }, (_, seed) => ({
    name: `generated specifications, part ${String(seed + 1)}`,
    run: () => judgeBatch(jar, seed),
  }))
