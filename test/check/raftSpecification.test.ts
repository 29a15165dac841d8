import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename } from 'node:path'
import test from 'ava'
import deepEqual from 'deep-eql'
import { readGrammar } from '../../src/cli/spec/Grammar.ts'
import { checkedRaft } from '../../src/check/RaftModel.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { MODEL_CONSTANTS_FILE } from '../../src/mapping/ModelConstants.ts'
import { loadSpecification, modulesOf, standardModules } from '../../src/tla/Embedding.ts'
import { slowTest } from '../Sweep.ts'

const { root, configuration } = checkedRaft

slowTest('the pre-parsed specification equals the one parsed from the TLA+ sources', async (t) => {
  const fromBuild = await raftSpecification()
  const fromText = loadSpecification({
    grammar: await readGrammar(),
    read: (name) => {
      const file = `spec/${name}.tla`
      return existsSync(file) ? { file, text: readFileSync(file, 'utf8') } : undefined
    },
    root,
    config: { file: MODEL_CONSTANTS_FILE, text: configuration },
  })
  t.true(fromBuild.definitions.size > 50)
  t.true(deepEqual(fromBuild, fromText))
})

test('no module in spec hides a standard or community module', (t) => {
  const files = ['spec', 'spec/models'].flatMap((directory) => readdirSync(directory))
  t.true(files.includes('Raft.tla'))
  t.deepEqual(
    files.filter((file) => standardModules.has(basename(file, '.tla'))),
    [],
  )
})

test('loading a module that was not pre-parsed fails without a grammar', (t) => {
  const { root: of } = modulesOf(undefined, () => ({ file: 'M.tla', text: '' }))
  t.throws(() => of('M'), {
    message: 'cannot parse M.tla: neither a grammar nor a syntax tree was provided',
  })
})
