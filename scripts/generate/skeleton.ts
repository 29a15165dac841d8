/** Generates the JavaScript adapter skeleton from the TypeScript one. */
import { readFileSync } from 'node:fs'
import { format, resolveConfig } from 'prettier'
import ts from 'typescript'

const SOURCE = 'integrations/adapters/typescript/adapter.ts'
/** The compiler drops blank lines, but keeps this comment. */
const BLANK_LINE = '// BLANK LINE'

export const skeleton = async (): Promise<ReadonlyMap<string, string>> => {
  const source = readFileSync(SOURCE, 'utf8')
    .replaceAll('adapter.ts', 'adapter.mjs')
    .replaceAll('\n\n', `\n${BLANK_LINE}\n`)
  const { outputText } = ts.transpileModule(source, {
    compilerOptions: { target: ts.ScriptTarget.ESNext, module: ts.ModuleKind.ESNext },
  })
  const options = { ...(await resolveConfig(SOURCE)), parser: 'babel' }
  return new Map([['adapter.mjs', await format(outputText.replaceAll(BLANK_LINE, ''), options)]])
}
