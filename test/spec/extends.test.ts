/** Checks that the basic Raft modules (§5) do not depend on the modules of optional extensions. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { optionsNamed } from '../../src/raft/Server.ts'

const EXTENSIONS = [...Object.keys(optionsNamed([])), 'Membership']
const STANDARD_MODULES = ['Naturals', 'FiniteSets', 'Sequences', 'TLC']

/** Returns the modules of `spec` that `module` extends, directly or indirectly. */
const extendedBy = (module: string): readonly string[] => {
  const source = readFileSync(`spec/${module}.tla`, 'utf8')
  const [, list = ''] = /^EXTENDS ((?:\w+,\s+)*\w+)/m.exec(source) ?? []
  return (list.match(/\w+/g) ?? [])
    .filter((name) => !STANDARD_MODULES.includes(name))
    .flatMap((name) => [name, ...extendedBy(name)])
}

for (const module of ['Terms', 'LeaderElection', 'LogReplication', 'Commitment', 'Restart'])
  test(`${module}.tla does not extend the module of an optional extension`, (t) => {
    const extended = extendedBy(module)
    t.true(extended.includes('RaftState'))
    t.deepEqual(
      extended.filter((name) => EXTENSIONS.includes(name)),
      [],
    )
  })
