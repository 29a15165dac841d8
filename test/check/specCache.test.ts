import test from 'ava'
import { createSpecCache, MAX_COMPILED_SPECS } from '../../src/check/RaftModel.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'

test('a compiled specification is reused until too many others have been compiled', async (t) => {
  // The copy has a cache of its own, which no other test has filled.
  const specFor = createSpecCache({ ...(await raftSpecification()) })
  const first = specFor({ servers: ['s0'] })
  for (let k = 1; k < MAX_COMPILED_SPECS; k++) specFor({ servers: [`s${k}`] })
  t.true(specFor({ servers: ['s0'] }) === first)
  specFor({ servers: ['one too many'] })
  t.false(specFor({ servers: ['s0'] }) === first)
})
