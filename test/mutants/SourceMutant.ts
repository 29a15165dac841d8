/** A change to the compiled code, which is applied to a temporary copy of the build. */
import { execFile } from 'node:child_process'
import { cpSync } from 'node:fs'
import { readFile, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { withTemporaryDirectory } from '../../scripts/running/Process.ts'
import { replaceOnce } from '../oracles/Variant.ts'
import type { MutantResult } from './Kill.ts'
import { PACKAGE_ROOT } from '../../src/cli/io/PackagePaths.ts'

export interface SourceMutant {
  readonly name: string
  /** The path of the module to change, relative to `src` and without the extension. */
  readonly file: string
  /** The text to replace. It must occur exactly once in the compiled file. */
  readonly passage: string
  readonly replacement: string
  /** The test that must fail: its file (relative to `test`, without `.test.ts`) and title pattern. */
  readonly test: readonly [file: string, name: string]
}

const root = fileURLToPath(PACKAGE_ROOT)

/** The entries of the checkout that a test needs beside the build. */
const LINKED = [
  'ava.config.js',
  'node_modules',
  'package.json',
  'package-lock.json',
  'scripts',
  'spec',
  'src',
  'test',
  'traces',
]

/** The directories of `build` to copy. Others can hold hundreds of megabytes of Go and Rust builds. */
const COPIED = [
  'bundle',
  'docs',
  'examples',
  'grammar',
  'inputs',
  'integrations',
  'scripts',
  'spec',
  'src',
  'test',
]

const isNeededAtRuntime = (path: string): boolean => !/\.(map|d\.ts)$/.test(path)

/**
 * Runs the mutant's test against a patched copy of the build. Returns 'Killed' only if an assertion
 * fails, because a module that fails to load says nothing about the test.
 */
export const killByTest = ({
  file,
  passage,
  replacement,
  test,
}: SourceMutant): Promise<MutantResult> =>
  withTemporaryDirectory(async (directory) => {
    for (const name of COPIED)
      cpSync(join(root, 'build', name), join(directory, 'build', name), {
        recursive: true,
        filter: isNeededAtRuntime,
      })
    for (const name of LINKED) await symlink(join(root, name), join(directory, name))
    const weakened = join(directory, 'build', 'src', `${file}.js`)
    await writeFile(weakened, replaceOnce(await readFile(weakened, 'utf8'), passage, replacement))
    const [testFile, name] = test
    const args = ['--tap', `build/test/${testFile}.test.js`, `--match=${name}`]
    const ava = join(root, 'node_modules', 'ava', 'entrypoints', 'cli.js')
    const output = await promisify(execFile)(process.execPath, [ava, ...args], {
      cwd: directory,
    }).then(
      ({ stdout }) => stdout,
      (error: unknown) => String((error as { stdout?: unknown }).stdout),
    )
    return /^not ok [\s\S]*assertion: /m.test(output)
      ? { _tag: 'Killed', model: testFile.replace(/.*\//, ''), depth: 1, detail: name }
      : { _tag: 'Survived', detail: output.slice(-300) }
  })
