import test from 'ava'
import { foldAll } from '../../../scripts/generate/fold/Fold.ts'
import { applyIdentity } from '../../../scripts/generate/fold/Identities.ts'
import { realignColumns } from '../../../scripts/generate/fold/Layout.ts'
import { commentFilter } from '../../../scripts/generate/fold/Comments.ts'
import { childIn, readUnits } from '../../../scripts/generate/fold/Tree.ts'
import { readGrammar } from '../../../src/cli/spec/Grammar.ts'

const grammar = await readGrammar()

/** Constant-folds the definitions for the given value of Option, and returns the tokens of Next. */
const folded = (definitions: string, option: 'TRUE' | 'FALSE') => {
  const module = `---- MODULE M ----\n${definitions}\n====`
  const units = readUnits(grammar, 'M.tla', module).filter(
    ({ node }) => node.type === 'operator_definition',
  )
  const specification = {
    definitions: new Map(
      units.map(({ node }) => {
        const parameters = node.children.filter((one) => one.named && one.field === 'parameter')
        const body = childIn(node, 'definition')
        return [
          childIn(node, 'name').tokens,
          { parameters: parameters.map(({ tokens }) => tokens), body },
        ]
      }),
    ),
    constants: new Set(['Server', 'Option']),
    variables: new Set(['a', 'b']),
    given: new Map([['Option', option]]),
  }
  return foldAll(specification, 'Init', ['Next']).define('Next')?.body.tokens
}

const TWO_VARIABLES = `
Init == /\\ a = [i \\in Server |-> 0]
        /\\ b = [i \\in Server |-> 0]
Count(i) == /\\ Option
            /\\ b' = [b EXCEPT ![i] = @ + 1]
            /\\ UNCHANGED a
Step(i) == /\\ a' = [a EXCEPT ![i] = IF b[i] > 0 THEN 0 ELSE @ + 1]
           /\\ UNCHANGED b
Next == \\/ \\E i \\in Server : Count(i)
        \\/ \\E i \\in Server : Step(i)`

test('folding removes an action whose option is disabled', (t) => {
  t.is(folded(TWO_VARIABLES, 'FALSE'), '\\E i \\in Server : Step ( i )')
})

test('folding keeps an action whose option is enabled', (t) => {
  t.is(
    folded(TWO_VARIABLES, 'TRUE'),
    '\\/ \\E i \\in Server : Count ( i ) \\/ \\E i \\in Server : Step ( i )',
  )
})

test('identities simplify literal operands but not a comparison of two variables', (t) => {
  t.is(applyIdentity('land', 'TRUE', 'x'), 'right')
  t.is(applyIdentity('eq', '"a"', '"b"'), 'FALSE')
  t.is(applyIdentity('eq', 'x', 'y'), undefined)
})

test('aligned columns shrink to fit their widest remaining item', (t) => {
  t.is(realignColumns("  /\\ a'       = 1\n  /\\ bcd'     = 2"), "  /\\ a'   = 1\n  /\\ bcd' = 2")
})

test('comments lose sentences about options, and are dropped if their first sentence is one', (t) => {
  const filterComment = commentFilter(['IsJoint'])
  t.is(
    filterComment('A vote. With IsJoint there are two. It counts once.'),
    'A vote. It counts once.',
  )
  t.is(filterComment('A vote of a learner (§6). It counts for nothing.'), '')
  t.is(filterComment('A timeout (§5.6). A lease (dissertation §5.1).'), 'A timeout (§5.6).')
  t.is(filterComment('A majority (§5.2). Where isJoint, two.'), 'A majority (§5.2).')
})
