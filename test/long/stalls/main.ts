/** `npm run verify -- stalls` counts the healthy and stuck clusters that `progress` gets right. */
import process from 'node:process'
import { type Column, showTable } from '../../../src/report/Table.ts'
import { PROFILES } from '../../check/runs/guide/Profiles.ts'
import { FOUR_ROWS, isWrong, outcomesOf, runProgress, type StallOutcome } from './Outcomes.ts'
import { recordRuntime } from './Runtime.ts'

/** The first round uses every profile, and the others only the guide's first four rows. */
const ROUNDS = 10
const RUNTIME_RUNS = 12
const FIRST_PORT = 23_950
const MIN_FOUND = 0.9

type Counted = Pick<StallOutcome, 'profile' | 'isStuck' | 'code'>

const columns: readonly Column[] = [
  { heading: 'profile', align: 'left' },
  { heading: 'cluster', align: 'left' },
  { heading: 'no stall found', align: 'right' },
  { heading: 'inconclusive', align: 'right' },
  { heading: 'stuck or no leader', align: 'right' },
]

export const main = async (): Promise<number> => {
  const outcomes: Counted[] = []
  const add = ({ name, profile, isStuck, code, report }: StallOutcome): void => {
    outcomes.push({ profile, isStuck, code })
    if (isWrong({ isStuck, code })) process.stdout.write(`Wrong: ${name}, ${profile}\n${report}`)
    else if (isStuck && code !== 1) process.stdout.write(`Not found: ${name}, ${profile}\n`)
  }
  const ports = Array.from({ length: RUNTIME_RUNS }, (_, k) => FIRST_PORT + 3 * k)
  for (const files of await Promise.all(ports.map(recordRuntime)))
    add({
      name: 'no fault',
      profile: 'Node runtime',
      isStuck: false,
      files,
      ...(await runProgress(files)),
    })
  for (let round = 0; round < ROUNDS; round++)
    for await (const outcome of outcomesOf(round, round === 0 ? Object.keys(PROFILES) : FOUR_ROWS))
      add(outcome)

  const select = (profile: string, isStuck: boolean) =>
    outcomes.filter((each) => each.profile === profile && each.isStuck === isStuck)
  const countOf = (some: readonly Counted[], exit: number) =>
    some.filter(({ code }) => code === exit).length
  const rowOf = (profile: string, isStuck: boolean) => [
    profile,
    isStuck ? 'stuck' : 'healthy',
    ...[0, 3, 1].map((exit) => String(countOf(select(profile, isStuck), exit))),
  ]
  const rows = Object.keys(PROFILES).flatMap((profile) => [
    rowOf(profile, false),
    rowOf(profile, true),
  ])
  process.stdout.write(
    `${showTable(columns, [...rows, rowOf('Node runtime', false)]).join('\n')}\n`,
  )
  const findsEnough = FOUR_ROWS.map((profile) => select(profile, true)).every(
    (stuck) => countOf(stuck, 1) >= MIN_FOUND * stuck.length,
  )
  return findsEnough && !outcomes.some(isWrong) ? 0 : 1
}
