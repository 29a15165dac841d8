import * as t from 'io-ts'
import type { StateMachine } from '../../src/raft/Raft.ts'

/** A state machine that adds each command to its state, and responds with the sum. */
export const counter: StateMachine<number, number, number> = {
  codecs: { state: t.number, command: t.number, response: t.number },
  initial: 0,
  apply: (sum, n) => ({ state: sum + n, response: sum + n }),
}
