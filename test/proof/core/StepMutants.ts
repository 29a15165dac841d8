/** Unsafe edits to `step`, its policy and its validation. Every rule still matches the specification. */
import type { CoreProofMutant } from './Mutants.ts'

const TAKE = ['Step.Fold', 'Takes.run'] as const
const OUTCOME = ['Step.Fold', 'outcomeOf_eq'] as const
const EVENT = ['Step.Labels', 'event_handled'] as const
const SENDS = ['Step.Labels', 'sendActions_free'] as const
const BATCH = ['Step.Labels', 'batch_handled'] as const
const REQUEST = ['Step.Labels', 'batchableAction_allowed'] as const
const INTERNAL = ['Step.Labels', 'internalActionsOf_internal'] as const

export const stepProofMutants: readonly CoreProofMutant[] = [
  {
    name: 'VoteForgottenOnStepDown',
    file: 'step.ts',
    changes: [
      [
        '        server,\n        taken:',
        "        server: label.action === 'QuorumContactLapsed' ? { ...server, votedFor: null } : server,\n        taken:",
      ],
    ],
    breaks: TAKE,
  },
  {
    name: 'EmptyReadRoundKeepsTimer',
    file: 'step.ts',
    changes: [
      [
        'taken: { label, effects, earlier',
        "taken: { label, effects: label.action === 'HandleAppendEntriesRequest' && label.m.type === 'AppendEntriesRequest' && label.m.readRound > 0 && label.m.entries.length === 0 ? effects.filter((e) => e._tag !== 'ResetElectionTimer') : effects, earlier",
      ],
    ],
    breaks: TAKE,
  },
  {
    name: 'LaterPersistDropped',
    file: 'step.ts',
    changes: [
      [
        'taken: { label, effects, earlier',
        "taken: { label, effects: before.taken !== null ? effects.filter((e) => e._tag !== 'Persist') : effects, earlier",
      ],
    ],
    breaks: TAKE,
  },
  {
    name: 'PersistDroppedInHighTerm',
    file: 'step.ts',
    changes: [
      [
        'taken: { label, effects, earlier',
        "taken: { label, effects: server.currentTerm > 100000 ? effects.filter((e) => e._tag !== 'Persist') : effects, earlier",
      ],
    ],
    breaks: TAKE,
  },
  {
    name: 'WriteOnlyStepLooksIgnored',
    file: 'step.ts',
    changes: [
      [
        'effects: mutableEffects, labels }',
        "effects: mutableEffects, labels: mutableEffects.length > 0 && mutableEffects.every((e) => e._tag === 'Write') ? [] : labels }",
      ],
    ],
    breaks: OUTCOME,
  },
  {
    name: 'EffectsBackwards',
    file: 'step.ts',
    changes: [['  mutableTaken.reverse()\n', '']],
    breaks: OUTCOME,
  },
  {
    name: 'ExpiredSessionAcknowledged',
    file: 'step.ts',
    changes: [
      [
        'mutableEffects.push(effect)',
        "mutableEffects.push(effect._tag === 'Apply' && effect.reply?._tag === 'UnknownSession' ? { _tag: 'Apply', index: effect.index, entry: effect.entry, reply: { _tag: 'Executed', response: null } } : effect)",
      ],
    ],
    breaks: OUTCOME,
  },
  {
    name: 'RejectionConfirmsNextRound',
    file: 'step.ts',
    changes: [
      [
        'const m = event.message',
        "const m = event.message.type === 'AppendEntriesResponse' && !event.message.success && event.message.readRound > 0 ? { ...event.message, readRound: event.message.readRound + 1 } : event.message",
      ],
    ],
    breaks: EVENT,
  },
  {
    name: 'RecipientUnchecked',
    file: 'Validation.ts',
    changes: [['dest === i && ', '']],
    breaks: EVENT,
  },
  {
    name: 'NoVotersAccepted',
    file: 'Validation.ts',
    changes: [['event.newVoters.length > 0 && ', '']],
    breaks: EVENT,
  },
  {
    name: 'HeartbeatCompletesWrite',
    file: 'step.ts',
    changes: [['HeartbeatTimeout: []', "HeartbeatTimeout: ['CompleteWrite']"]],
    breaks: EVENT,
  },
  {
    name: 'NewTermEndsLeaderContact',
    file: 'Policy.ts',
    changes: [
      [
        ".with('Follower', () => [])",
        ".with('Follower', () => [{ action: 'LeaderContactLapsed', i }])",
      ],
    ],
    breaks: SENDS,
  },
  {
    name: 'NegativeCountAccepted',
    file: 'Policy.ts',
    changes: [[' && n >= 0', '']],
    breaks: SENDS,
  },
  {
    name: 'OnlyFirstOfBatchChecked',
    file: 'Validation.ts',
    changes: [['event.events.every(', 'event.events.slice(0, 1).every(']],
    breaks: BATCH,
  },
  {
    name: 'BatchRotated',
    file: 'step.ts',
    changes: [
      ['event.events.map(', '[...event.events.slice(1), ...event.events.slice(0, 1)].map('],
    ],
    breaks: BATCH,
  },
  {
    name: 'InvalidBatchRunsSessions',
    file: 'step.ts',
    changes: [["action === 'CompleteWrite'", "action !== 'ClientRequest'"]],
    breaks: BATCH,
  },
  {
    name: 'SequenceNumberZeroAccepted',
    file: 'Validation.ts',
    changes: [['isPositiveInteger(event.sequenceNum) &&', '']],
    breaks: REQUEST,
  },
  {
    name: 'SequenceNumberSaturates',
    file: 'step.ts',
    changes: [['n: event.sequenceNum,', 'n: Math.min(event.sequenceNum, 4294967296),']],
    breaks: REQUEST,
  },
  {
    name: 'EndlessLeaseRead',
    file: 'step.ts',
    changes: [
      ["  'ServeRead',\n", "  'ServeRead',\n  'ServeLeaseRead',\n"],
      [
        "{ action: 'ServeRead', i },",
        "{ action: 'ServeRead', i }, { action: 'ServeLeaseRead', i },",
      ],
    ],
    breaks: INTERNAL,
  },
]
