/** Runs the stand-alone programs in Go. */
import { cpSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { type ProcessResult, run, runOrThrow } from '../../../scripts/running/Process.ts'
import { BUILD_ROOT, emptyDirectory } from '../../../test/integrations/recorders/suites/Tools.ts'
import { SOURCES } from './Tools.ts'

/**
 * Returns a function that runs the package `reproducers/NAME` of a library. It uses the released
 * `module`, or a copy with the fix in `reproducers/NAME/fix.patch`. The function throws if the fix
 * breaks one of the library's own tests, which `testArgs` selects for `go test`.
 */
export const goReproducer =
  (library: string, module: string, testArgs: readonly string[], name: string) =>
  async (isFixed: boolean): Promise<ProcessResult> => {
    const directory = emptyDirectory(resolve(BUILD_ROOT, `${library}-reproducers`))
    const go = (...args: readonly string[]) => runOrThrow('go', ['-C', directory, ...args])
    cpSync(join(SOURCES, library, 'reproducers'), directory, { recursive: true })
    if (isFixed) {
      const { Dir } = JSON.parse(await go('mod', 'download', '-json', module)) as { Dir: string }
      const copy = join(directory, 'library')
      await runOrThrow('cp', ['-R', Dir, copy])
      await runOrThrow('chmod', ['-R', 'u+w', copy])
      await runOrThrow('patch', ['-p1', '-d', copy, '-i', join(directory, name, 'fix.patch')])
      await runOrThrow('go', ['-C', copy, 'test', '-vet=off', ...testArgs])
      await go('mod', 'edit', `-replace=${module}=./library`)
    }
    await go('build', '-ldflags=-s', '-o', 'program', `./${name}`)
    return run(join(directory, 'program'), [])
  }
