/**
 * Applies each language's linter, formatter and type checker to the files that no `.lintexempt` lists.
 * The lists replace a comparison with an old commit, which a shallow clone or an export lacks.
 */
import { readFileSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { projectFiles } from '../running/projectFiles.ts'
import type { Language, NewFile } from './Commands.ts'
import { c } from './languages/c.ts'
import { go } from './languages/go.ts'
import { java } from './languages/java.ts'
import { javascript } from './languages/javascript.ts'
import { python } from './languages/python.ts'
import { rust } from './languages/rust.ts'
import { shell } from './languages/shell.ts'

export const LANGUAGES: readonly Language[] = [c, go, java, javascript, python, rust, shell]

const TEST = /(^|\/)(test\/|test_)|[._](test|browser)\.\w+$/

/** Returns the exempt paths. Each list names files relative to its own directory. */
const exemptAmong = (root: string, files: readonly string[]): ReadonlySet<string> =>
  new Set(
    files
      .filter((file) => basename(file) === '.lintexempt')
      .flatMap((list) =>
        (readFileSync(join(root, list), 'utf8').match(/^[^#\n].*/gm) ?? []).map((line) =>
          join(dirname(list), line),
        ),
      ),
  )

interface Selection {
  readonly newFiles: readonly NewFile[]
  /** A message for each exempt path without a file, whose exemption a new file would inherit. */
  readonly staleExemptions: readonly string[]
}

export const selectFiles = (root: string): Selection => {
  const files = projectFiles(root)
  const exempt = exemptAmong(root, files)
  return {
    newFiles: files
      .filter((file) => !exempt.has(file))
      .map((file) => ({ path: resolve(root, file), isTest: TEST.test(file) })),
    staleExemptions: [...exempt.difference(new Set(files))].map(
      (file) => `${file} does not exist; update its line in .lintexempt`,
    ),
  }
}

/** Returns the objections to the files in one language. Without such files, no tool is installed or run. */
export const checkLanguage = (
  { includes, check }: Language,
  files: readonly NewFile[],
): readonly string[] => {
  const included = files.filter(({ path }) => includes(path))
  try {
    return included.length === 0 ? [] : check(included)
  } catch (error) {
    return [(error as Error).message]
  }
}
