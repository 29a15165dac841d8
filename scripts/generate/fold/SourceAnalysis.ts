/** Uses the TypeScript compiler to resolve names and find unused declarations in a single file. */
import ts from 'typescript'

export interface TextEdit {
  readonly start: number
  readonly end: number
  readonly text: string
}

const FILE = 'Raft.ts'

/** TypeScript's diagnostic codes for unused declarations. */
const UNUSED = new Set([6133, 6192, 6196, 6198, 6199])

/** Compiler options that skip imports and the standard library. Only local names are resolved. */
const OPTIONS: ts.CompilerOptions = {
  target: ts.ScriptTarget.ES2025,
  noLib: true,
  noResolve: true,
  noUnusedLocals: true,
  noUnusedParameters: true,
}

const analyze = (text: string) => {
  const source = ts.createSourceFile(
    FILE,
    text,
    { languageVersion: ts.ScriptTarget.ES2025, jsDocParsingMode: ts.JSDocParsingMode.ParseNone },
    true,
  )
  const program = ts.createProgram([FILE], OPTIONS, {
    ...ts.createCompilerHost(OPTIONS),
    getSourceFile: (name) => (name === FILE ? source : undefined),
  })
  return {
    source,
    checker: program.getTypeChecker(),
    /** Returns the source offsets of the unused declarations. */
    unused: (): readonly number[] =>
      program
        .getSemanticDiagnostics(source)
        .flatMap(({ code, start = 0 }) => (UNUSED.has(code) ? [start] : [])),
  }
}

let latest: ReturnType<typeof analyze> | undefined

/** Parses and binds a file. Reuses the latest result, because many passes change nothing. */
export const analyzeSource = (text: string) =>
  (latest = latest?.source.text === text ? latest : analyze(text))

/** Returns the text with the edits applied. An edit that starts inside another edit is skipped. */
export const applyEdits = (text: string, edits: readonly TextEdit[]): string => {
  const inOrder = edits.toSorted((a, b) => a.start - b.start || b.end - a.end)
  let done = 0
  let next = ''
  for (const { start, end, text: by } of inOrder) {
    if (start < done) continue
    next += text.slice(done, start) + by
    done = end
  }
  return next + text.slice(done)
}
