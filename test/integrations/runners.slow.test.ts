/** Runs each language's test vector runner on its sample Raft, with and without an injected bug. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { delimiter, resolve } from 'node:path'
import test from 'ava'
import { mavenJar } from '../../scripts/running/Maven.ts'
import { run } from '../../scripts/running/Process.ts'
import { published, publishedFiles } from '../../scripts/vectors/Published.ts'

const BUILT = resolve('build/runners')

const build = async (command: string, ...args: string[]): Promise<void> => {
  const { status, output } = await run(command, args)
  if (status !== 0) throw new Error(output)
}

interface Runner {
  /** Builds the runner and returns the command that starts it. */
  readonly prepare: () => string[] | Promise<string[]>
  /** The name of the injected bug in the test vectors. */
  readonly bug: string
  /** The RAFT_BUG value that injects the bug, if it differs from `bug`. */
  readonly envValue?: string
  /**
   * True if the runner reaches each vector's starting state by replaying inputs. The bug can then
   * corrupt that state and fail a few unrelated vectors too.
   */
  readonly replaysInputs?: true
}

const runners: Readonly<Record<string, Runner>> = {
  Go: {
    bug: 'TruncatesWithoutConflict',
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
    bug: 'FollowerCommitsPastLastNewEntry',
    prepare: async () => {
      const sha256 = '96d3dd843dc2911de01cdabcd50064cb9e860353102a0a78c96fd833d396fc7d'
      const gson = await mavenJar('com.google.code.gson:gson:2.15.0', sha256, BUILT)
      await build(
        'javac',
        '--release=25',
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
    envValue: 'CommitsOldTerm',
    replaysInputs: true,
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
    prepare: () => [process.execPath, resolve('build/integrations/runners/typescript/runner.js')],
  },
}

const vectors = published()
const basic = vectors.filter(({ options }) => options.length === 0)
const allOptions = [...new Set(vectors.flatMap(({ options }) => options))].sort()

/** Writes vectors that expect the opposite of a correct Raft's timer reset, and returns the file. */
const writeOppositeResets = (): string => {
  const opposite = (id: string, action: string, isReset: boolean) => {
    const vector = basic.find(
      ({ input, before, expect }) =>
        input.action === action &&
        expect.electionTimerReset === isReset &&
        (before['currentTerm'] !== expect.after['currentTerm']) === (id === 'new-term'),
    )
    // Without its `voteGranted`, a runner takes the expected response for a denial.
    return {
      ...vector,
      id,
      why: 'Why.',
      level: 'may',
      expect: { ...vector?.expect, sent: [{}], electionTimerReset: !isReset },
    }
  }
  const file = `${BUILT}/opposite-resets.json`
  mkdirSync(BUILT, { recursive: true })
  writeFileSync(
    file,
    JSON.stringify([
      opposite('missing', 'HandleAppendEntriesRequest', false),
      opposite('denial', 'HandleRequestVoteRequest', true),
      opposite('new-term', 'HandleRequestVoteRequest', true),
      opposite('extra', 'HandleAppendEntriesRequest', true),
    ]),
  )
  return file
}

for (const [language, { prepare, bug, envValue = bug, replaysInputs }] of Object.entries(runners))
  test.serial(
    `the ${language} runner passes a correct Raft and fails the vectors for ${bug} when that bug is injected`,
    async (t) => {
      const command = await prepare()
      const start = (name: string, files = publishedFiles()) =>
        run('env', [`RAFT_BUG=${name}`, ...command, ...files])
      t.like(await start(''), {
        status: 0,
        output: [
          `Skipped the vectors that need: ${allOptions.join(', ')}`,
          'Untested fields: applied, durable',
          `${basic.length} passed, 0 failed, 0 differed, ${vectors.length - basic.length} skipped\n`,
        ].join('\n'),
      })
      t.like(await start('', [writeOppositeResets()]), {
        status: 1,
        output: [
          'missing failed at /electionTimerReset: expected true, got false\n  Why.',
          'denial failed at /electionTimerReset: expected false, got true\n  Why.',
          'Allowed extra timer resets on: HandleAppendEntriesRequest, HandleRequestVoteRequest',
          'Untested fields: applied, durable',
          '2 passed, 2 failed, 0 differed, 0 skipped\n',
        ].join('\n'),
      })

      const { status, stdout } = await start(envValue)
      const failed: readonly string[] = stdout.match(/^\S+(?= (failed|differed) at )/gm) ?? []
      const expectedFailures = basic.filter(({ bugs }) => bugs.includes(bug)).map(({ id }) => id)
      t.is(status, 1)
      t.true(expectedFailures.length > 0)
      t.deepEqual(
        failed.filter((id) => expectedFailures.includes(id)),
        expectedFailures,
      )
      t.true(failed.length <= expectedFailures.length + (replaysInputs ? 3 : 0), stdout)

      t.like(await start('', []), { status: 1 }, 'the runner must fail if it is given no vectors')
    },
  )
