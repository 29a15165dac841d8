/** Tells which message a step of a run delivers or loses. */
import type { Message } from '../../../src/raft/Message.ts'
import type { RunMoment, ScenarioRun } from '../../../src/sim/scenario/Run.ts'

/** Returns true if the step drops a message, or loses one to a partition or a crashed server. */
export const losesMessage = ({ command, narration: [opening = ''] }: RunMoment): boolean =>
  command.startsWith('drop') ||
  (command.startsWith('deliver') && !opening.includes(' receives from '))

/** Returns the message that a server receives in step `index`, if any. */
export const receivedAt = (run: ScenarioRun, index: number): Message | undefined => {
  const [before, after] = [run[index - 1], run[index]]
  if (before === undefined || after === undefined || losesMessage(after)) return undefined
  // Messages stay in send order, so the first difference is the message that has left the network.
  return before.cluster.inFlight.find((message, k) => message !== after.cluster.inFlight[k])
}
