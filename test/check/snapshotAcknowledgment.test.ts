/**
 * The core acknowledges a snapshot only once its entries are durable. Acknowledging committed entries
 * earlier can stall a cluster, but it is safe, so both behaviors must pass however they are logged.
 */
import test from 'ava'
import { storageMutants } from '../../scripts/mutants/AsynchronousStorage.ts'
import { checkTrace } from '../../src/report/checkTrace.ts'
import { namesOf, type TraceLine } from '../../src/trace/RaftTrace.ts'
import { snapshotOnSlowDisk } from '../raft/snapshotOnSlowDisk.ts'

const early = storageMutants.find(({ name }) => name === 'SnapshotAcknowledgedBeforeDurable')

type Style = (lines: readonly TraceLine[]) => readonly TraceLine[]

const withoutSends: Style = (lines) =>
  lines.map(({ sent: _, actions: _actions, args: _args, ...line }) => line)

const withoutDurableIndex: Style = (lines) =>
  lines.map(({ state: { durableIndex: _, ...state } = {}, ...line }) => ({ ...line, state }))

const withoutWrites: Style = (lines) =>
  withoutDurableIndex(lines).filter((line) => namesOf(line).join() !== 'CompleteWrite')

const withoutDone: Style = (lines) =>
  lines.map((line) => {
    if (line.message?.type !== 'InstallSnapshotResponse') return line
    const { done: _, ...message } = line.message
    return { ...line, message }
  })

const styles: Readonly<Record<string, Style>> = {
  'with every field': (lines) => lines,
  'without durableIndex': withoutDurableIndex,
  'without sends': withoutSends,
  'without sends or the outcome of a snapshot': (lines) => withoutSends(withoutDone(lines)),
  'without writes': withoutWrites,
  'without sends or writes': (lines) => withoutSends(withoutWrites(lines)),
}

test('an early acknowledgment stalls the cluster if the write is lost', (t) => {
  t.is(snapshotOnSlowDisk('lost', early?.replaces).leader.commitIndex, 1)
})

for (const write of ['lost', 'completes'] as const)
  for (const [logged, style] of Object.entries(styles))
    test(`both acknowledgments pass ${logged} (write: ${write})`, async (t) => {
      for (const rules of [undefined, early?.replaces]) {
        const { header, lines } = snapshotOnSlowDisk(write, rules)
        const text = [header, ...style(lines)].map((line) => `${JSON.stringify(line)}\n`).join('')
        const { verdict, explanation } = await checkTrace(text, { strict: rules === undefined })
        t.is(verdict, 'passed', explanation)
      }
    })
