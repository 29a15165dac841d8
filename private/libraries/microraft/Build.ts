/** Builds the adapter and the reproducers for MicroRaft. Requires Java, Maven and `patch`. */
import { readFileSync, writeFileSync } from 'node:fs'
import { delimiter, join, resolve } from 'node:path'
import { mavenJar } from '../../../scripts/running/Maven.ts'
import { type ProcessResult, run, runOrThrow } from '../../../scripts/running/Process.ts'
import { BUILD_ROOT, emptyDirectory } from '../../../test/integrations/recorders/suites/Tools.ts'
import type { SteppedHarness } from '../runner/Library.ts'
import { commandLine, SOURCES } from '../runner/Tools.ts'

const HARNESS = join(SOURCES, 'microraft')
const REPRODUCERS = join(HARNESS, 'reproducers')
const OUTPUT = resolve(BUILD_ROOT, 'microraft')

/** The Maven coordinates and the SHA-256 checksum of each jar. */
const JARS = {
  microRaft: [
    'io.microraft:microraft:0.9',
    '71ab96db6fd34a07c20c6a73ac9458150751631d391116864b9e9430a888bec2',
  ],
  sources: [
    'io.microraft:microraft:0.9:jar:sources',
    '3f7f1f1d03012afa0ea5d4837eafc4991af7730719c7124f8f14b8d39edf6403',
  ],
  slf4j: [
    'org.slf4j:slf4j-api:2.0.20',
    '7e1446499b359675d8aabe6af2de86b85e72ae8a2a932c0b40d0e5ba57097439',
  ],
  annotations: [
    'com.google.code.findbugs:jsr305:3.0.2',
    '766ad2a0783f2687962c8ad74ceecc38a28b9f72a2d085ee438b7813e928d0c7',
  ],
  gson: [
    'com.google.code.gson:gson:2.15.0',
    '96d3dd843dc2911de01cdabcd50064cb9e860353102a0a78c96fd833d396fc7d',
  ],
} as const

/** The programs are too short or too light to benefit from the optimizing compiler or a parallel collector. */
const JVM_FLAGS = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC']

const jar = (name: keyof typeof JARS): Promise<string> =>
  mavenJar(JARS[name][0], JARS[name][1], OUTPUT)

/** Compiles the files and the sources that they use. Returns a class path that starts with the result. */
const compile = async (
  name: string,
  jars: readonly string[],
  sourcePath: readonly string[],
  files: readonly string[],
): Promise<string> => {
  const classes = emptyDirectory(join(OUTPUT, name))
  await runOrThrow('javac', [
    ...JVM_FLAGS.map((flag) => `-J${flag}`),
    '--release=25',
    '-d',
    classes,
    '-cp',
    jars.join(delimiter),
    '-sourcepath',
    sourcePath.join(delimiter),
    ...files,
  ])
  return [classes, ...jars].join(delimiter)
}

/** Compiles a program that uses the recorder. Returns the `env` arguments that run it. */
export const buildRecorded = async (program: string): Promise<readonly string[]> => {
  const classPath = await compile(
    program,
    [await jar('microRaft'), await jar('slf4j'), await jar('gson')],
    [HARNESS, REPRODUCERS, join('integrations', 'recorders', 'java')],
    [join(HARNESS, `${program}.java`)],
  )
  return ['java', ...JVM_FLAGS, '-cp', classPath, program]
}

export const buildAdapter = async (): Promise<SteppedHarness> => ({
  adapter: commandLine(await buildRecorded('Adapter')),
  hasRecorder: true,
})

/** Applies a patch to the released sources. Returns the paths of the changed files. */
const patchedSources = async (patch: string): Promise<readonly string[]> => {
  const directory = emptyDirectory(join(OUTPUT, 'patched'))
  const files = readFileSync(patch, 'utf8').match(/(?<=^\+\+\+ b\/)\S+/gm) ?? []
  await runOrThrow('unzip', ['-q', await jar('sources'), ...files, '-d', directory])
  await runOrThrow('patch', ['-p1', '-d', directory, '-i', resolve(patch)])
  const paths = files.map((file) => join(directory, file))
  // An import in the release ends with two semicolons, which Java 21 and later reject.
  for (const path of paths) writeFileSync(path, readFileSync(path, 'utf8').replace(/;;$/gm, ';'))
  return paths
}

/** Returns a function that runs a reproducer. With the fix, the patched classes precede the released jar. */
export const reproducer =
  (program: string) =>
  async (isFixed: boolean): Promise<ProcessResult> => {
    const patched = isFixed ? await patchedSources(join(REPRODUCERS, `${program}.patch`)) : []
    const classPath = await compile(
      'reproducer',
      [await jar('microRaft'), await jar('slf4j'), await jar('annotations')],
      [REPRODUCERS],
      [join(REPRODUCERS, `${program}.java`), ...patched],
    )
    return run('java', [...JVM_FLAGS, '-cp', classPath, program])
  }
