/** Tests that the translator notices edits to the code whose meaning it relies on. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { EMPTY_CORE, outcomeOf } from './Fixtures.ts'

/** Edits of the real core: the module, a passage, its replacement, and the expected outcome. */
const EDITS = [
  // This is right for unbounded integers, but breaks Leader Completeness in term 2^22.
  [
    'LeaderElection',
    'm.lastLogIndex >= log.length',
    'm.lastLogTerm * 4294967296 + m.lastLogIndex >= lastTerm(log) * 4294967296 + log.length',
    /^src\/raft\/LeaderElection\.ts:\d+: .*could round.*`m\.lastLogTerm \* 4294967296`/,
  ],
  ['Quorum', 'length * 2', 'length * 3', /\* \(3 : Int\)/],
  [
    'Actions',
    'rule(constants, server, label)',
    'rule(constants, { ...server, votedFor: null }, label)',
    /^src\/raft\/Actions\.ts:\d+: .*expected the definition/,
  ],
  [
    'Actions',
    '} = table',
    '} = { ...table, Timeout: table.Restart }',
    /^src\/raft\/Actions\.ts:\d+: .*expected the definition/,
  ],
  [
    'Invariant',
    'throw new',
    'if (message) return 0 as never; throw new',
    /^src\/raft\/Invariant\.ts:\d+: .*expected the definition/,
  ],
  [
    'JointConsensus',
    'argument.newVoters',
    '[argument][0]?.newVoters ?? []',
    /only reads the fields of its third parameter/,
  ],
  [
    'StateMachine',
    'if (entry.value === null) return { machine, reply: null }',
    "if (entry.value === null || index === 0) return { machine, reply: { _tag: 'Executed', response: entry.value } }",
    /expected Js\.Json, but found \(Option String\)/,
  ],
  [
    'Policy',
    'maxChunks: 1 }',
    'maxChunks: 1, pace: (s, r) => [Object.assign(r, s)] }',
    /^src\/raft\/Policy\.ts:\d+: cannot be translated/,
  ],
  [
    'Policy',
    "'Follower', () =>",
    "'Follower', (_: 'Follower') =>",
    /^src\/raft\/Policy\.ts:\d+: .*an inline handler/,
  ],
  [
    'Validation',
    'return isServerId(',
    "return 'server' in event && isServerId(",
    /^src\/raft\/Validation\.ts:\d+: .*an event may have more fields/,
  ],
  ['Settings', 'export const configure', 'const configure', /the rules do not import this file/],
] as const

for (const [module, passage, replacement, expected] of EDITS)
  test(`notices ${replacement} in ${module}.ts`, (t) => {
    const text = readFileSync(`src/raft/${module}.ts`, 'utf8').replace(passage, replacement)
    t.regex(outcomeOf({ [module]: text }), expected)
  })

const VALIDATION = EMPTY_CORE.Validation

/** Modules that only `step` needs, each with a text that is rejected and the reason. */
const REJECTED_MODULES = [
  [
    'Validation',
    VALIDATION.replace('isServerId', '$&: (id: unknown, extra?: unknown) => boolean'),
    /^src\/raft\/Validation\.ts:1: .*without a declared type/,
  ],
  [
    'Validation',
    VALIDATION.replace('(id: unknown)', "$&: id is 'a'"),
    /^src\/raft\/Validation\.ts:1: .*a type predicate/,
  ],
  ['step', `${EMPTY_CORE.step} * 17`, /^src\/raft\/step\.ts:1: .*could round/],
  [
    'Validation',
    VALIDATION.replace('255', '256'),
    /^src\/raft\/Validation\.ts:1: .*the definition/,
  ],
  [
    'Validation',
    VALIDATION.replace('>= 1', '>= 0'),
    /^src\/raft\/Validation\.ts:2: .*the definition/,
  ],
  [
    'Validation',
    `${VALIDATION}; const Number: any = 0`,
    /^src\/raft\/Validation\.ts:2: .*global Number/,
  ],
] as const

for (const [module, text, expected] of REJECTED_MODULES)
  test(`rejects ${module}.ts with ${expected.source}`, (t) => {
    t.regex(
      outcomeOf({ ...EMPTY_CORE, Log: 'export const toEntries = 0', [module]: text }),
      expected,
    )
  })
