import test from 'ava'
import { sessionMutants } from '../../../scripts/mutants/ClientSessions.ts'
import { readIndexMutants, readResponseMutants } from '../../../scripts/mutants/ReadIndex.ts'
import { CORE_EXEMPTIONS, coreProofMutants, editedSource, HARMLESS_EDIT } from './Mutants.ts'
import { stepProofMutants } from './StepMutants.ts'

test('every edit applies to the core', (t) => {
  for (const edit of [HARMLESS_EDIT, ...coreProofMutants, ...stepProofMutants])
    t.notThrows(() => editedSource(edit), edit.name)
})

test('every mutant of sessions and ReadIndex has an edit or an exemption', (t) => {
  const covered = [...coreProofMutants.map(({ name }) => name), ...CORE_EXEMPTIONS.keys()]
  const names = [...sessionMutants, ...readIndexMutants, ...readResponseMutants].map(
    ({ name }) => name,
  )
  t.deepEqual(
    names.filter((name) => !covered.includes(name)),
    [],
  )
})
