/** Checks that the tests of snapshot races, additions and results find their bugs, and only those, in every design. */
import test from 'ava'
import { faultyCores } from '../../../scripts/mutants/faultyCores.ts'
import { additionBugs } from '../../../src/fuzz/gallery/Additions.ts'
import { resultBugs } from '../../../src/fuzz/gallery/Results.ts'
import { snapshotRaceBugs } from '../../../src/fuzz/gallery/SnapshotRaces.ts'
import { DESIGNS } from './CoreDesigns.ts'
import { outcomesFor } from './coreSubject.ts'

const NAMES = [...snapshotRaceBugs, ...additionBugs, ...resultBugs].map(({ name }) => name)

for (const [title, design] of Object.entries(DESIGNS))
  test(`a core that ${title} is affected by each bug only if it has it`, async (t) => {
    for (const name of NAMES) {
      const { core } = faultyCores.find(({ bug }) => bug === name) ?? {}
      t.deepEqual(await outcomesFor(design(core), name), ['affected'], name)
      t.deepEqual(await outcomesFor(design(), name), ['not affected'], name)
    }
  })
