/** TLC, as a child process. */
import { mkdirSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { inTemporaryFolder, run, type Ended } from '../../scripts/running/Process.ts'

/** What TLC is to explore: paths of a configuration and of its root module. */
export interface TlcJob {
  readonly config: string
  readonly spec: string
  readonly libraries: readonly string[]
}

/**
 * Runs TLC with one worker, so that its counts are exact, and with temporary files of its own: it
 * unpacks its modules under fixed names.
 */
export const runTlc = (jar: string, job: TlcJob): Promise<Ended> =>
  inTemporaryFolder((folder) => {
    const temporary = join(folder, 'tmp')
    mkdirSync(temporary)
    return run('java', [
      '-XX:+UseParallelGC',
      // A long trace nests deeply in TLC's evaluation.
      '-Xss64m',
      `-Djava.io.tmpdir=${temporary}`,
      `-DTLA-Library=${job.libraries.join(delimiter)}`,
      ...['-cp', jar, 'tlc2.TLC', '-tool'],
      ...['-metadir', join(folder, 'states')],
      ...['-workers', '1'],
      ...['-config', job.config, job.spec],
    ])
  })
