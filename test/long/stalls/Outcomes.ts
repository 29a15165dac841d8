/** Runs `progress` on the simulated scenarios, logged in the ways that the guide describes. */
import assert from 'node:assert/strict'
import { main } from '../../../src/cli/program.ts'
import { filesOf } from '../../check/runs/guide/LoggedRun.ts'
import { inStyle, PROFILES } from '../../check/runs/guide/Profiles.ts'
import { TABLE_ROWS } from '../../check/runs/guide/Rows.ts'
import { specIo } from '../../cli/specIo.ts'
import { SCENARIOS, simulateScenario } from './Scenarios.ts'

/** The rows of the guide that change how replication is logged. Each round uses the next one. */
const ROWS = [
  'Has separate heartbeat messages, as etcd does',
  'Handles a message',
  'Sends entries or heartbeats from a timer or a replication thread',
]

export const FOUR_ROWS = ['first four rows', 'first four rows, per server']

export interface StallOutcome {
  readonly name: string
  readonly profile: string
  readonly isStuck: boolean
  readonly files: Readonly<Record<string, string>>
  readonly code: number
  readonly report: string
}

export const runProgress = async (files: StallOutcome['files'], ...flags: readonly string[]) => {
  const { io, stdout, stderr } = specIo(files)
  const code = await main(['progress', ...flags, ...Object.keys(files)], io)
  assert.notEqual(code, 2, stderr())
  return { code, report: stdout() }
}

/** Runs each scenario once, and yields its outcome in each profile. */
export async function* outcomesOf(
  round: number,
  profiles: readonly string[],
): AsyncGenerator<StallOutcome> {
  const scenarios = Object.entries(SCENARIOS)
  for (const [k, [title, scenario]] of scenarios.entries()) {
    const seed = round * scenarios.length + k
    const { logged, isStuck } = simulateScenario(scenario, seed)
    const [row, snapshots] = [
      TABLE_ROWS[ROWS[round % ROWS.length] ?? ''],
      TABLE_ROWS['Sends snapshots'],
    ]
    const base = snapshots?.rewrite?.(logged)
    assert(row && base)
    for (const profile of profiles) {
      const styled = inStyle(base, { ...row, ...PROFILES[profile] })
      assert(styled && profile in PROFILES)
      const files = filesOf(styled)
      yield {
        name: `${title}, seed ${seed}`,
        profile,
        isStuck,
        files,
        ...(await runProgress(files)),
      }
    }
  }
}

/** Returns true if a healthy run fails, or a stuck one passes. */
export const isWrong = ({ isStuck, code }: Pick<StallOutcome, 'isStuck' | 'code'>): boolean =>
  code === (isStuck ? 0 : 1)
