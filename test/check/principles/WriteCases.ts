/** Cases for principles 10 and 11, and for other responses that wait for a write. */
import {
  accepted,
  act,
  append,
  type Behavior,
  omitSends,
  PROPOSED,
  receive,
  rejected,
  send,
  TWO_ENTRIES,
} from './TraceLines.ts'

const header = { options: ['AsynchronousStorage'] } as const
const REQUEST = append('s2', [0, 0], TWO_ENTRIES)
const GAP = append('s2', [2, 1])

/** s2 is writing two entries of term 1. */
const WRITING = [
  ...PROPOSED,
  send(REQUEST),
  receive(REQUEST, [accepted(REQUEST, 0)], { durableIndex: 0 }),
]

const completeWrite = (durableIndex: number, ...sent: NonNullable<Parameters<typeof act>[3]>) =>
  act('s2', 'CompleteWrite', { durableIndex }, sent)

export const WRITE_CASES: Readonly<Record<string, Behavior>> = {
  'a server acknowledges a write in the term that it has left': {
    benign: ['acknowledged-late'],
    cases: [
      {
        header,
        before: [...WRITING, act('s2', 'Timeout', { currentTerm: 2, durableIndex: 0 })],
        benign: [completeWrite(2, accepted(REQUEST, 2))],
        nearMiss: [completeWrite(2, { ...accepted(REQUEST, 2), term: 2 })],
      },
    ],
  },
  'a sync covers a part of a request': {
    benign: ['write-partly-completed'],
    cases: [
      {
        variant: 'a crash keeps that part',
        header,
        before: WRITING,
        benign: [completeWrite(1), act('s2', 'Restart', { lastLogIndex: 1 })],
        nearMiss: [completeWrite(1), act('s2', 'Restart', { lastLogIndex: 0 })],
      },
      {
        variant: 'only a later step shows the sync',
        header,
        before: WRITING,
        benign: [act('s2', 'Timeout', { durableIndex: 1 })],
        nearMiss: [completeWrite(1, accepted(REQUEST, 2))],
      },
    ],
  },
  'a rejection waits for an earlier write': {
    benign: ['request-rejected'],
    cases: [{ header, before: WRITING, benign: [completeWrite(2, rejected(GAP))] }],
  },
  'a follower that does not log its sends acknowledges a completed write': {
    benign: ['acknowledged-differently'],
    cases: [
      {
        header,
        before: omitSends('s2', WRITING),
        benign: [...omitSends('s2', [completeWrite(2)]), receive(accepted(REQUEST, 2))],
        nearMiss: [receive(accepted(REQUEST, 2))],
      },
    ],
  },
}
