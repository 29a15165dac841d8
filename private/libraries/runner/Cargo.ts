/** Runs the stand-alone programs that reproduce bugs in Rust libraries. */
import { cpSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { type ProcessResult, run, runOrThrow } from '../../../scripts/running/Process.ts'
import { BUILD_ROOT, emptyDirectory } from '../../../test/integrations/recorders/suites/Tools.ts'
import { SOURCES } from './Tools.ts'

interface CargoMetadata {
  readonly packages: readonly { readonly name: string; readonly manifest_path: string }[]
}

/** Copies a released crate to `copy`, and applies a patch to the copy. */
const copyWithFix = async (manifest: string, crate: string, patch: string, copy: string) => {
  const metadata = ['metadata', '--locked', '--format-version=1', '--manifest-path', manifest]
  const { packages } = JSON.parse(await runOrThrow('cargo', metadata)) as CargoMetadata
  const released = packages.find(({ name }) => name === crate)
  if (released === undefined) throw new Error(`${manifest} does not depend on ${crate}`)
  cpSync(dirname(released.manifest_path), copy, { recursive: true })
  await runOrThrow('patch', ['-p1', '--directory', copy, '--input', resolve(patch)])
}

/**
 * Returns a function that runs `reproducers/NAME.rs`, an example of the library's Cargo package. It
 * uses the released `crate`, or a copy with the fix in `reproducers/NAME.patch`. Cargo also gets `flags`.
 */
export const cargoReproducer =
  (library: string, crate: string, name: string, ...flags: readonly string[]) =>
  async (isFixed: boolean): Promise<ProcessResult> => {
    const directory = emptyDirectory(resolve(BUILD_ROOT, `${library}-reproducers`))
    for (const file of ['Cargo.toml', 'Cargo.lock', 'reproducers'])
      cpSync(join(SOURCES, library, file), join(directory, file), { recursive: true })
    const [manifest, fixed] = [join(directory, 'Cargo.toml'), join(directory, 'fixed')]
    if (isFixed)
      await copyWithFix(manifest, crate, join(directory, 'reproducers', `${name}.patch`), fixed)
    return run('cargo', [
      'run',
      '--quiet',
      '--example',
      name,
      '--manifest-path',
      manifest,
      '--config=profile.dev.debug=false',
      '--config=profile.dev.incremental=false',
      '--target-dir',
      join(BUILD_ROOT, 'cargo'),
      ...flags,
      isFixed ? `--config=patch.crates-io.${crate}.path=${JSON.stringify(fixed)}` : '--locked',
    ])
  }
