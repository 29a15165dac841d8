import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { compileRaftSpec, createSpecCache, fullRaft } from '../../src/check/RaftModel.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { clusterOf } from '../../src/fuzz/Transcript.ts'
import { atomsOf } from '../../src/mapping/Atoms.ts'
import { constantsSection, modelConstants } from '../../src/mapping/ModelConstants.ts'
import { constantsOf, defaultConfig } from '../../src/sim/Config.ts'
import { defaultNumericConstants, NUMERIC_CONSTANTS } from '../../src/trace/NumericConstants.ts'
import { headerWith } from '../../src/trace/Observe.ts'

const specification = await raftSpecification(fullRaft)

test('modelConstants assigns exactly the constants that the specification declares', (t) => {
  t.deepEqual(
    Object.keys(modelConstants({ servers: [] })).toSorted(),
    specification.constants.map(({ name }) => name).toSorted(),
  )
})

test('every model of the specification assigns all of its constants', (t) => {
  const unassigned = ['conformance', 'liveness', 'random', 'safety'].flatMap((kind) =>
    readdirSync(`spec/models/${kind}`)
      .filter((name) => name.endsWith('.cfg'))
      .flatMap((name) => {
        const file = `spec/models/${kind}/${name}`
        const text = readFileSync(file, 'utf8')
        return specification.constants
          .filter((constant) => !new RegExp(`\\b${constant.name} +(=|<-)`).test(text))
          .map((constant) => `${constant.name} in ${file}`)
      }),
  )
  t.deepEqual(unassigned, [])
})

test('constantsSection writes the constants in the syntax of a .cfg file', (t) => {
  const lines = constantsSection(
    { servers: ['a', 'b'], maxSessions: 2 },
    { voterSets: [['a'], ['a', 'b']] },
  ).split('\n')
  t.is(lines[0], 'CONSTANTS')
  t.true(lines.includes('  InitialVoters = {"a", "b"}'))
  t.true(lines.includes('  VoterSets = {{"a"}, {"a", "b"}}'))
  t.true(lines.includes('  MaxSessions = 2'))
  t.true(lines.includes('  Nil = Nil'))
})

for (const name of NUMERIC_CONSTANTS) {
  const value = defaultNumericConstants[name] + 1
  const header = headerWith(constantsOf({ ...defaultConfig, [name]: value }))

  test(`${name} passes from a simulation to its trace, to fuzz, to the model and to the core`, (t) => {
    t.is(header[name], value)
    t.is(clusterOf(header)[name], value)
    const spec = compileRaftSpec(specification, header)
    t.is(atomsOf(spec.specification, spec.interner).constants[name], value)
  })

  test(`traces that differ only in ${name} do not share a compiled specification`, (t) => {
    const specFor = createSpecCache(specification)
    t.not(specFor(header), specFor(headerWith(constantsOf(defaultConfig))))
    t.is(specFor(header), specFor({ ...header }))
  })
}
