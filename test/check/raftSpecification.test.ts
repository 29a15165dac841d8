import { existsSync, readFileSync } from 'node:fs'
import test from 'ava'
import deepEqual from 'deep-eql'
import { readGrammar } from '../../src/cli/spec/Grammar.ts'
import { checkedRaft } from '../../src/check/RaftModel.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { loadSpecification, modulesOf } from '../../src/tla/Embedding.ts'
import { slowTest } from '../Sweep.ts'

const { root, configuration } = checkedRaft

slowTest('the pre-parsed specification equals the one parsed from the TLA+ sources', async (t) => {
  const fromBuild = await raftSpecification()
  const fromText = loadSpecification({
    grammar: await readGrammar(),
    read: (name) => {
      const file = `spec/${name}.tla`
      return existsSync(file) && name !== 'SequencesExt'
        ? { file, text: readFileSync(file, 'utf8') }
        : undefined
    },
    root,
    config: { file: `${root}.cfg`, text: configuration },
  })
  t.true(fromBuild.definitions.size > 50)
  t.true(deepEqual(fromBuild, fromText))
})

test('SequencesExt resolves to the faster built-in module instead of the copy in spec', async (t) => {
  const { definitions } = await raftSpecification()
  t.true(definitions.has('EntriesUpTo'))
  t.false(definitions.has('SelectLastInSeq'))
})

test('loading a module that was not pre-parsed fails without a grammar', (t) => {
  const { root: of } = modulesOf(undefined, () => ({ file: 'M.tla', text: '' }))
  t.throws(() => of('M'), {
    message: 'cannot parse M.tla: neither a grammar nor a syntax tree was provided',
  })
})
