/** Each runner on the small Raft beside it: as it is, and with a bug. */
import { delimiter, resolve } from 'node:path'
import test from 'ava'
import { mavenJar } from '../../scripts/running/Maven.ts'
import { run } from '../../scripts/running/Process.ts'
import { published, publishedFiles } from '../../scripts/vectors/Files.ts'

const BUILT = resolve('build/runners')

const build = async (command: string, ...args: string[]): Promise<void> => {
  const { status, output } = await run(command, args)
  if (status !== 0) throw new Error(output)
}

interface Runner {
  /** Builds it, and gives its command. */
  readonly prepare: () => string[] | Promise<string[]>
  /** As the vectors name it. */
  readonly bug: string
  /** As RAFT_BUG names it, if otherwise. */
  readonly switchedOnBy?: string
  /** It takes the run, so a bug shows on the way to other vectors too. */
  readonly byRun?: true
}

const runners: Readonly<Record<string, Runner>> = {
  Go: {
    bug: 'CutsWhatMatches',
    prepare: async () => {
      await build(
        'go',
        'build',
        '-C',
        'integrations/runners/go',
        '-buildvcs=false',
        '-o',
        `${BUILT}/go`,
      )
      return [`${BUILT}/go`]
    },
  },
  Java: {
    bug: 'CommitsWhatItHolds',
    prepare: async () => {
      const sha256 = '57928d6e5a6edeb2abd3770a8f95ba44dce45f3b23b7a9dc2b309c581552a78b'
      const gson = await mavenJar('com.google.code.gson:gson:2.11.0', sha256, BUILT)
      await build(
        'javac',
        '-cp',
        gson,
        '-d',
        `${BUILT}/java`,
        'integrations/runners/java/Runner.java',
        'integrations/runners/java/Raft.java',
      )
      return ['java', '-cp', [gson, `${BUILT}/java`].join(delimiter), 'Runner']
    },
  },
  Python: {
    bug: 'OldTermCommittedByCounting',
    switchedOnBy: 'CommitsOldTerm',
    byRun: true,
    prepare: () => ['python3', '-B', 'integrations/runners/python/runner.py'],
  },
  Rust: {
    bug: 'VoteWithoutLogCheck',
    prepare: async () => {
      await build(
        'cargo',
        'build',
        '--locked',
        '--manifest-path=integrations/runners/rust/Cargo.toml',
        `--target-dir=${BUILT}/rust`,
      )
      return [`${BUILT}/rust/debug/runner`]
    },
  },
  TypeScript: {
    bug: 'VoteOfAnEarlierTermCounts',
    prepare: () => [process.execPath, `${BUILT}/typescript/runner.js`],
  },
}

const vectors = published()
const plain = vectors.filter(({ options }) => options.length === 0)

for (const [language, { prepare, bug, switchedOnBy = bug, byRun }] of Object.entries(runners))
  test.serial(
    `${language}: a right Raft passes, and one with ${bug} fails the vectors of that bug`,
    async (t) => {
      const command = await prepare()
      const start = (name: string, files = publishedFiles()) =>
        run('env', [`RAFT_BUG=${name}`, ...command, ...files])
      t.like(await start(''), {
        status: 0,
        output: `${plain.length} passed, 0 failed, 0 differed, ${vectors.length - plain.length} skipped\n`,
      })

      const { status, stdout } = await start(switchedOnBy)
      const failed: readonly string[] = stdout.match(/^\S+(?= (failed|differed) at )/gm) ?? []
      const ofBug = plain.filter(({ bugs }) => bugs.includes(bug)).map(({ id }) => id)
      t.is(status, 1)
      t.true(ofBug.length > 0)
      t.deepEqual(
        failed.filter((id) => ofBug.includes(id)),
        ofBug,
      )
      t.true(failed.length <= ofBug.length + (byRun ? 3 : 0), stdout)

      t.like(await start('', []), { status: 1 }, 'no vector is no pass')
    },
  )
