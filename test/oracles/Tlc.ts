/** Runs TLC as a child process. */
import { mkdirSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { withTemporaryDirectory, run, type ProcessResult } from '../../scripts/running/Process.ts'
import { prepareClassPath } from '../../src/cli/explore/Tlc.ts'

/** The paths of a model's configuration file, root module, and library directories. */
export interface OracleTlcJob {
  readonly config: string
  readonly spec: string
  readonly libraries: readonly string[]
  /** True if the run takes only seconds, so that the JVM's optimizing compiler would not pay off. */
  readonly isShort?: boolean
}

/**
 * Runs TLC and returns its exit status and output. Uses one worker, so that the counts are
 * deterministic. Each run gets its own temporary directory, because TLC unpacks its standard
 * modules under fixed names.
 */
export const runTlc = (jar: string, job: OracleTlcJob): Promise<ProcessResult> =>
  withTemporaryDirectory(async (directory) => {
    const temporary = join(directory, 'tmp')
    mkdirSync(temporary)
    return run('java', [
      '-XX:+UseParallelGC',
      ...(job.isShort === true ? ['-XX:TieredStopAtLevel=1'] : []),
      // TLC recurses deeply when it evaluates a long trace.
      '-Xss64m',
      `-Djava.io.tmpdir=${temporary}`,
      `-DTLA-Library=${job.libraries.join(delimiter)}`,
      '-cp',
      await prepareClassPath(jar, directory),
      'tlc2.TLC',
      '-tool',
      '-metadir',
      join(directory, 'states'),
      '-workers',
      '1',
      '-config',
      job.config,
      job.spec,
    ])
  })
