/**
 * Mutants that apply entries incorrectly (§5.3). The server's state stays correct, so only the
 * Apply effects reveal these bugs.
 */
import { ApplyEntry } from '../../src/raft/Commitment.ts'
import type { Effect } from '../../src/raft/Effect.ts'
import { entryAt } from '../../src/raft/Log.ts'
import type { NoParameters, Rule } from '../../src/raft/Rule.ts'
import type { Server } from '../../src/raft/Server.ts'
import { defineMutant } from './Define.ts'
import type { Mutant } from './Mutant.ts'
import { withEffects } from './Patch.ts'

type Applied = Effect & { readonly _tag: 'Apply' }

/** Returns ApplyEntry with each Apply effect replaced by the result of `change`. */
const mapApply = (
  change: (apply: Applied, before: Server) => readonly Effect[],
): Rule<NoParameters> =>
  withEffects(ApplyEntry, (effects, before) =>
    effects.flatMap((effect) => (effect._tag === 'Apply' ? change(effect, before) : [effect])),
  )

export const applicationMutants: readonly Mutant[] = [
  defineMutant({
    name: 'AlwaysAppliesFirstEntry',
    section: '5.3',
    describe: 'the first log entry is applied instead of each later entry',
    affectsOnlyApplication: true,
    replaces: {
      ApplyEntry: mapApply((apply, { log }) => [{ ...apply, entry: entryAt(log, 1) }]),
    },
  }),
  defineMutant({
    name: 'AppliesWithPreviousIndex',
    section: '5.3',
    describe: 'an entry is applied with the index of the previous entry',
    affectsOnlyApplication: true,
    replaces: { ApplyEntry: mapApply((apply) => [{ ...apply, index: apply.index - 1 }]) },
  }),
  defineMutant({
    name: 'AppliesNothing',
    section: '5.3',
    describe: 'lastApplied advances, but the entry is never passed to the state machine',
    affectsOnlyApplication: true,
    replaces: { ApplyEntry: mapApply(() => []) },
  }),
  defineMutant({
    name: 'AppliesTwice',
    section: '5.3',
    describe: 'an entry is passed to the state machine twice',
    affectsOnlyApplication: true,
    replaces: { ApplyEntry: mapApply((apply) => [apply, apply]) },
  }),
]
