/** Builds the harness and the reproducers for Apache Ratis. Requires Java, Maven, `unzip` and `patch`. */
import { readdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import {
  type ProcessResult,
  run,
  runOrThrow,
  withTemporaryDirectory,
} from '../../../scripts/running/Process.ts'
import { BUILD_ROOT, emptyDirectory } from '../../../test/integrations/recorders/suites/Tools.ts'
import type { ThreadedHarness } from '../runner/Library.ts'
import { mavenProject } from '../runner/Maven.ts'
import { SOURCES } from '../runner/Tools.ts'

export const VERSION = '3.3.0'

const SOURCE = join(SOURCES, 'ratis')
const BUILD = resolve(BUILD_ROOT, 'ratis')
const JARS = join(BUILD, 'jars')
const JARS_SHA256 = '5312186cde4a640275fe829a0ed4c7314d66b1aa97749b6dc0373aac77fbd7cf'
/** The jars that start threads, block or read the clock. */
const REWRITTEN = ['common', 'server', 'server-api'].map((name) =>
  join(JARS, `ratis-${name}-${VERSION}.jar`),
)
/** The number of trace lines per run. */
const LINES = 1500

const { installJars, compile } = mavenProject('ratis', JARS, JARS_SHA256)

export const buildHarness = async (): Promise<ThreadedHarness> => {
  await installJars()
  const classes = emptyDirectory(join(BUILD, 'classes'))
  const flags = await compile(classes, [
    ...readdirSync(join(SOURCE, 'harness')).map((file) => join(SOURCE, 'harness', file)),
    'integrations/recorders/java/rafttrace/Recorder.java',
  ])
  await runOrThrow('java', [...flags, 'harness.Rewriter', classes, ...REWRITTEN])
  return {
    record: (directory, seed) =>
      withTemporaryDirectory((storage) =>
        runOrThrow('env', [
          `RAFT_TRACE=${directory}`,
          'java',
          ...flags,
          '-Dorg.slf4j.simpleLogger.defaultLogLevel=error',
          'harness.Main',
          String(seed),
          String(LINES),
          storage,
        ]),
      ),
  }
}

/** Extracts the sources that a patch changes into a directory, and applies it. Returns the files. */
const patchedSources = async (directory: string, patch: string): Promise<readonly string[]> => {
  const files = readFileSync(patch, 'utf8').match(/(?<=^\+\+\+ b\/)\S+/gm) ?? []
  const sources = join(JARS, `ratis-server-${VERSION}-sources.jar`)
  await runOrThrow('unzip', ['-q', sources, ...files, '-d', directory])
  await runOrThrow('patch', ['-p1', '-d', directory, '-i', resolve(patch)])
  return files.map((file) => join(directory, file))
}

/** Returns a function that runs a reproducer. With the fix, the patched classes precede the released jars. */
export const reproducer =
  (name: string) =>
  async (isFixed: boolean): Promise<ProcessResult> => {
    await installJars()
    const path = (file: string) => join(SOURCE, 'reproducers', file)
    return withTemporaryDirectory(async (directory) => {
      const fix = isFixed ? await patchedSources(directory, path(`${name}.patch`)) : []
      const flags = await compile(directory, [path('Group.java'), path(`${name}.java`), ...fix])
      return run('java', [...flags, name, directory])
    })
  }
