import test from 'ava'
import { ESLint } from 'eslint'

test('the linter rejects the spread of a literal, with or without a type assertion', async (t) => {
  const rejected = [
    'f({ ...{ a } })',
    'f(...[a])',
    'f(...([a] as const))',
    'f({ ...({ a } satisfies A) })',
    'f(...([a] as const satisfies A))',
  ]
  const allowed = ['f(...[a].map(g))', 'f(...(a ? ([a] as const) : []))', 'f(...(a as A))']
  const eslint = new ESLint({
    overrideConfig: { languageOptions: { parserOptions: { projectService: false } } },
    ruleFilter: ({ ruleId }) => ruleId === 'no-restricted-syntax',
  })
  const lines = [...rejected, ...allowed]
  for (const filePath of ['src/raft/A.ts', 'test/A.ts']) {
    const [result] = await eslint.lintText(lines.join('\n'), { filePath })
    t.deepEqual(
      result?.messages.map(({ line }) => lines[line - 1]),
      rejected,
    )
  }
})
