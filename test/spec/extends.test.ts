/** Checks that the basic Raft modules (§5) do not depend on the modules of optional extensions. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { withDependencies } from '../../scripts/generate/fold/Specification.ts'
import { optionsNamed } from '../../src/raft/Server.ts'

const EXTENSIONS = [...Object.keys(optionsNamed([])), 'Membership']

for (const module of ['Terms', 'LeaderElection', 'LogReplication', 'Commitment', 'Restart'])
  test(`${module}.tla does not extend the module of an optional extension`, (t) => {
    const extended = withDependencies(module, (file) => readFileSync(file, 'utf8'))
    t.true(extended.includes('RaftState'))
    t.deepEqual(
      extended.filter((name) => EXTENSIONS.includes(name)),
      [],
    )
  })
