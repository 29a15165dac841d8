/** Mutants of term handling (§5.1). */
import { none } from 'fp-ts/lib/Option.js'
import { persist } from '../../src/raft/Effect.ts'
import { taken } from '../../src/raft/Rule.ts'
import { follower } from '../../src/raft/Server.ts'
import { UpdateTerm } from '../../src/raft/Terms.ts'
import { defineMutant } from './Define.ts'
import type { Mutant } from './Mutant.ts'
import { mapStep, onlyIf, withoutPersist, withRole } from './Patch.ts'

export const termMutants: readonly Mutant[] = [
  defineMutant({
    name: 'VoteOfTheOldTermKept',
    catalogNumber: 3,
    section: '5.1',
    describe: 'a server keeps votedFor when it adopts a higher term',
    replaces: {
      UpdateTerm: mapStep(UpdateTerm, ({ server, effects }, { votedFor }) => ({
        server: { ...server, votedFor },
        effects: [
          persist({ currentTerm: server.currentTerm, votedFor }),
          ...withoutPersist(effects),
        ],
      })),
    },
  }),
  defineMutant({
    name: 'LeaderStaysAfterHigherTerm',
    catalogNumber: 3,
    section: '5.1',
    describe: 'a leader adopts a higher term without stepping down',
    replaces: {
      UpdateTerm: mapStep(UpdateTerm, (step, { role }) =>
        role._tag === 'Leader' ? withRole(step, role) : step,
      ),
    },
  }),
  defineMutant({
    name: 'TermOfResponsesIgnored',
    catalogNumber: 21,
    section: '5.1',
    describe: 'a leader ignores a higher term in an AppendEntries response',
    replaces: { UpdateTerm: onlyIf(UpdateTerm, (_s, { m }) => m.type !== 'AppendEntriesResponse') },
  }),
  defineMutant({
    name: 'TermDecreases',
    catalogNumber: 51,
    section: '5.1',
    describe: 'a server adopts the term of any message, even if that term is lower than its own',
    replaces: {
      UpdateTerm: (_constants, s, { m }) => {
        if (m.term === s.currentTerm) return none
        const changes = { currentTerm: m.term, votedFor: null }
        return taken({ ...s, ...changes, role: follower }, [persist(changes)])
      },
    },
  }),
]
