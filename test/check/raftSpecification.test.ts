import { existsSync, readFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import test from 'ava'
import { readGrammar } from '../../src/cli/spec/grammar.ts'
import { checkedRaft } from '../../src/check/RaftMachine.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { loadSpecification, modulesOf } from '../../src/tla/Embedding.ts'

const { root, configuration } = checkedRaft

test('the syntax that the build has written gives the specification that its text gives', async (t) => {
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
  t.true(isDeepStrictEqual(fromBuild, fromText))
})

test('the operators that the engine brings along are its own, which do not search a log anew', async (t) => {
  const { definitions } = await raftSpecification()
  t.true(definitions.has('EntriesUpTo'))
  t.false(definitions.has('SelectLastInSeq'))
})

test('a text that was never parsed needs the grammar', (t) => {
  const { root: of } = modulesOf(undefined, () => ({ file: 'M.tla', text: '' }))
  t.throws(() => of('M'), { message: 'M.tla was not parsed before, and no grammar was given' })
})
