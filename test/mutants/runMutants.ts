/**
 * `npm run verify -- mutants [NAME... | --every N]`: each mutant, or each Nth, killed by which check, at what depth, in what time,
 * or survived. Exit code 1 if any survives. The checks run on two workers, and are told in the same
 * order each time. With `--update` it is written down which model shows each, to be tried first.
 */
import { parseArgs } from 'node:util'
import { Tinypool } from 'tinypool'
import { duration, plural } from '../../src/report/Figures.ts'
import { type Check, checks } from './checks.ts'
import { shownBy, writeShownBy } from './shownBy.ts'
import type { Ended } from './worker.ts'
import { say, wholeNumber } from '../../scripts/running/CommandLine.ts'

const WORKERS = 2

type Told = Check & Ended

const fateOf = ({ by, fate }: Told): string => {
  if (fate._tag === 'Killed') {
    const unit = by === 'check' ? 'line' : 'depth'
    const depth = `${unit.padEnd(5)} ${String(fate.depth).padStart(3)}`
    return `killed by ${by.padEnd(7)}  ${fate.model.padEnd(18)}  ${depth}`
  }
  return (by === 'check' ? 'unseen by check' : `SURVIVED ${by}`).padEnd(48)
}

/** Told one by one, so that nobody waits in the dark: the widths are settled beforehand. */
const lineOf = (told: Told, width: number): string => {
  const { mutant, of, fate, milliseconds } = told
  const time = duration(milliseconds).padStart(8)
  return `${mutant.padEnd(width)}  ${of.padEnd(13)}  ${fateOf(told)}  ${time}  ${fate.what}`.trimEnd()
}

const runAll = async (indices: readonly number[]): Promise<readonly Told[]> => {
  const width = Math.max(...checks.map(({ mutant }) => mutant.length))
  const pool = new Tinypool({
    filename: new URL('./worker.js', import.meta.url).href,
    name: 'runCheck',
    minThreads: WORKERS,
    maxThreads: WORKERS,
  })
  const running = indices.map((index) => pool.run(index) as Promise<Ended>)
  const told: Told[] = []
  try {
    for (const [k, index] of indices.entries()) {
      const check = checks[index]
      const ended = await running[k]
      if (check === undefined || ended === undefined) continue
      const one = { ...check, ...ended }
      say(lineOf(one, width))
      told.push(one)
    }
  } finally {
    await pool.destroy()
  }
  return told
}

const isKilled = ({ fate }: Told): boolean => fate._tag === 'Killed'

const modelsOf = (told: readonly Told[], isOfRules: boolean): Readonly<Record<string, string>> =>
  Object.fromEntries(
    told.flatMap(({ mutant, of, by, fate }) =>
      by === 'conform' && fate._tag === 'Killed' && (of !== 'specification') === isOfRules
        ? [[mutant, fate.model]]
        : [],
    ),
  )

const names = [...new Set(checks.map(({ mutant }) => mutant))]

/** @returns the exit code */
export const main = async (args: readonly string[]): Promise<number> => {
  const { values, positionals } = parseArgs({
    args: [...args],
    options: {
      update: { type: 'boolean', default: false },
      every: { type: 'string', default: '1' },
    },
    allowPositionals: true,
  })
  const every = wholeNumber('every', values.every, 1)
  const isWhole = positionals.length === 0 && every === 1
  const wanted = positionals.length > 0 ? positionals : names.filter((_, k) => k % every === 0)
  const told = await runAll(
    checks.flatMap(({ mutant }, index) => (wanted.includes(mutant) ? [index] : [])),
  )
  const hunted = told.filter(({ by }) => by === 'check')
  const held = told.filter(({ by }) => by !== 'check')
  const survivors = held.filter((one) => !isKilled(one))
  const mutantCount = new Set(told.map(({ mutant, of }) => `${mutant} ${of}`)).size
  const seen =
    hunted.length === 0
      ? ''
      : ` In simulated traces check sees ${String(hunted.filter(isKilled).length)} of ${plural(hunted.length, 'wrong rule')}.`
  say(
    `\n${plural(mutantCount, 'mutant')}, ${plural(held.length, 'check')}: ${String(held.length - survivors.length)} killed, ${String(survivors.length)} survived.${seen}`,
  )
  if (values.update)
    writeShownBy({
      rules: { ...(!isWhole && shownBy.rules), ...modelsOf(told, true) },
      specification: { ...(!isWhole && shownBy.specification), ...modelsOf(told, false) },
    })
  return survivors.length === 0 && held.length > 0 ? 0 : 1
}
