/**
 * Bugs that clients can observe, as edits to the text of `src/raft`. The mutants in `scripts/mutants`
 * wrap rules at run time, which the translator cannot read, so an edit with the name of one of
 * them introduces the same bug.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { SourceOverrides } from '../../../scripts/proof/core/Sources.ts'
import { replaceOnce } from '../../oracles/Variant.ts'

export interface CoreEdit {
  readonly name: string
  /** The file to change, relative to `src/raft`. */
  readonly file: string
  /** Each passage must occur exactly once. */
  readonly changes: readonly (readonly [passage: string, replacement: string])[]
}

export interface CoreProofMutant extends CoreEdit {
  /** The lemma that the edit makes false. An error anywhere else does not count. */
  readonly breaks: readonly [module: string, lemma: string]
}

/** Returns the edited file by its path. Throws unless each passage occurs exactly once. */
export const editedSource = ({ file, changes }: CoreEdit): SourceOverrides => {
  const path = join('src', 'raft', file)
  const edited = changes.reduce(
    (text, [passage, replacement]) => replaceOnce(text, passage, replacement),
    readFileSync(path, 'utf8'),
  )
  return new Map([[path, edited]])
}

/** An edit after which every lemma must still hold. */
export const HARMLESS_EDIT: CoreEdit = {
  name: 'RenamedVariable',
  file: 'StateMachine.ts',
  changes: [
    ['const others =', 'const rest ='],
    ['others.slice', 'rest.slice'],
    ['others.length', 'rest.length'],
  ],
}

/** The mutants of sessions and ReadIndex that violate no theorem, each with the reason. */
export const CORE_EXEMPTIONS: ReadonlyMap<string, string> = new Map([
  ['ReadsNeverServed', 'a read that is never answered violates only liveness'],
])

const ORIGIN = ['Clients.Origin', 'Ready.runRule'] as const
const REPLY = ['Clients.Retries', 'reply_eq'] as const
const APPLIED = ['Core.StateMachine', 'applied_ts'] as const
const APPLY_ENTRY = ['Core.Rules.Applying', 'Context.applyEntry'] as const
const BEGIN_ROUND = ['Core.Rules.Reads', 'Context.beginReadRound'] as const
const SERVE_READ = ['Core.Rules.Reads', 'Context.serveRead'] as const
const REQUEST = ['Core.Rules.Accepting', 'Context.handleAppendEntriesRequest'] as const
const RESPONSE = ['Core.Rules.Replication', 'Context.handleAppendEntriesResponse'] as const

const sessions: readonly CoreProofMutant[] = [
  {
    name: 'ResponseComputedFromNextState',
    file: 'Commitment.ts',
    changes: [
      [
        'entry, reply }',
        'entry, reply: reply === null ? null : applied(constants, machine, entry, index).reply }',
      ],
    ],
    breaks: ORIGIN,
  },
  {
    name: 'DuplicateGetsNewResponse',
    file: 'StateMachine.ts',
    changes: [['replyToRetry(known)', 'replyToRetry({ ...known, response: state })']],
    breaks: REPLY,
  },
  {
    name: 'SupersededReportedAsExecuted',
    file: 'StateMachine.ts',
    changes: [
      ["replyToRetry(known) : { _tag: 'Superseded' }", 'replyToRetry(known) : replyToRetry(known)'],
    ],
    breaks: REPLY,
  },
  {
    name: 'SequenceNumberUnchecked',
    file: 'StateMachine.ts',
    changes: [['sequenceNum <= known.sequenceNum', 'sequenceNum <= 0']],
    breaks: REPLY,
  },
  {
    name: 'SupersededRequestExecuted',
    file: 'StateMachine.ts',
    changes: [['sequenceNum <= known.sequenceNum', 'sequenceNum === known.sequenceNum']],
    breaks: REPLY,
  },
  {
    name: 'UnknownSessionOpened',
    file: 'StateMachine.ts',
    changes: [
      [
        'const known = sessions.find(',
        `const opened: Session = { clientId, sequenceNum: 0, response: null, lastIndex }
        const known = [...sessions, opened].find(`,
      ],
    ],
    breaks: REPLY,
  },
  {
    name: 'SequenceNumberIncremented',
    file: 'StateMachine.ts',
    changes: [
      [
        'sessions: used(session)',
        'sessions: used({ ...session, sequenceNum: known.sequenceNum + 1 })',
      ],
    ],
    breaks: ['Clients.Retries', 'Merged.sessionRequest'],
  },
  {
    name: 'DuplicateDoesNotPreventExpiry',
    file: 'StateMachine.ts',
    changes: [['sessions: used({ ...known, lastIndex })', 'sessions']],
    breaks: APPLIED,
  },
  {
    name: 'RetryAtNewLeaderExecutedTwice',
    file: 'Commitment.ts',
    changes: [
      [
        'const { machine, reply } = applied(constants, s.machine, entry, index)',
        `const sessions = s.machine.sessions.map((known) =>
          known.lastIndex >= s.snapshot.lastIncludedIndex && termAt(s.log, known.lastIndex) !== entry.term
            ? { ...known, sequenceNum: 0 }
            : known)
        const { machine, reply } = applied(constants, { ...s.machine, sessions }, entry, index)`,
      ],
    ],
    breaks: APPLY_ENTRY,
  },
  {
    name: 'NondeterministicSessionExpiry',
    file: 'Commitment.ts',
    changes: [
      [
        'const { machine, reply } = applied(constants, s.machine, entry, index)',
        `const { machine: after, reply } = applied(constants, s.machine, entry, index)
        const isFull = s.machine.sessions.length >= constants.maxSessions
        const registers = reply !== null && reply._tag === 'Registered'
        const machine = registers && isFull && s.id !== 's1' ? s.machine : after`,
      ],
    ],
    breaks: APPLY_ENTRY,
  },
  {
    name: 'LastAppliedPersistedWithoutStateMachine',
    file: 'Commitment.ts',
    changes: [['persist({ lastApplied: index, machine })', 'persist({ lastApplied: index })']],
    breaks: APPLY_ENTRY,
  },
  {
    name: 'SessionsLeftOutOfTheSnapshot',
    file: 'Compaction.ts',
    changes: [['machine: s.machine,', 'machine: { ...s.machine, sessions: [] },']],
    breaks: ['Core.Rules.Compaction', 'Context.takeSnapshot'],
  },
]

const reads: readonly CoreProofMutant[] = [
  {
    name: 'ReadServedWithoutOpenLease',
    file: 'LeaseRead.ts',
    changes: [
      [
        "!== 'Open') return none\n  if (!isConfirmed",
        "=== 'GivenUp') return none\n  if (!isConfirmed",
      ],
    ],
    breaks: ORIGIN,
  },
  {
    name: 'ReadServedBeforeCommitInTerm',
    file: 'ReadIndex.ts',
    changes: [
      [
        'termAt(s.log, s.commitIndex) !== s.currentTerm',
        'termAt(s.log, s.commitIndex) > s.currentTerm',
      ],
    ],
    breaks: BEGIN_ROUND,
  },
  {
    name: 'ReadAcksKeptForNextRound',
    file: 'ReadIndex.ts',
    changes: [['readAcks: [],', 'readAcks: s.role.readAcks,']],
    breaks: BEGIN_ROUND,
  },
  {
    name: 'ReadIndexIsLastApplied',
    file: 'ReadIndex.ts',
    changes: [['readIndex: s.commitIndex', 'readIndex: s.lastApplied']],
    breaks: BEGIN_ROUND,
  },
  {
    name: 'ServesReadsAtRoundStart',
    file: 'ReadIndex.ts',
    changes: [['}] : [])', '}] : [answerRead(1, s.commitIndex)])']],
    breaks: BEGIN_ROUND,
  },
  {
    name: 'ReadsConfirmedByHalf',
    file: 'ReadIndex.ts',
    changes: [
      [
        '!isConfirmed(constants, s, s.role)',
        '!isConfirmed(constants, s, s.role) && s.role.readAcks.length + s.role.readAcks.length + 3 < constants.servers.length',
      ],
    ],
    breaks: SERVE_READ,
  },
  {
    name: 'ServesReadsOfPreviousRound',
    file: 'ReadIndex.ts',
    changes: [['answerRead(readRound,', 'answerRead(readRound - 1,']],
    breaks: SERVE_READ,
  },
  {
    name: 'StaleRoundResponseConfirmsRead',
    file: 'LogReplication.ts',
    changes: [['m.readRound === readRound', 'm.readRound <= readRound']],
    breaks: RESPONSE,
  },
  {
    name: 'StaleTermResponseConfirmsRead',
    file: 'LogReplication.ts',
    changes: [
      [
        ' || m.term !== s.currentTerm) return taken(s, [])',
        `) return taken(s, [])
        if (m.term !== s.currentTerm)
          return taken({ ...s, role: { ...s.role, readAcks: updatedReadAcks(s.role, m) } }, [])`,
      ],
    ],
    breaks: RESPONSE,
  },
  {
    name: 'StaleTermReadRoundEchoed',
    file: 'LogReplication.ts',
    changes: [['m.term === s.currentTerm ? m.readRound : 0', 'm.readRound']],
    breaks: REQUEST,
  },
  {
    name: 'ReadRoundCommitsPastLastNewEntry',
    file: 'LogReplication.ts',
    changes: [
      [
        'Math.min(m.leaderCommit, lastNew)',
        'Math.min(m.leaderCommit, m.readRound === 0 ? lastNew : Math.max(lastNew, s.log.length))',
      ],
    ],
    breaks: ['Core.Rules.Accepting', 'acceptRequest_ts'],
  },
]

export const coreProofMutants: readonly CoreProofMutant[] = [...sessions, ...reads]
