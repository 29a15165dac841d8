import type { Witness } from './Findings.ts'

/** Upper bounds on how far the leader of `term` had gotten at the line `at`. */
export interface LeaderProgress {
  readonly term: number
  readonly commitIndex: number
  readonly logLength: number
  /** The highest `readRound` that it had sent. */
  readonly round: number
  readonly at: Witness
}
