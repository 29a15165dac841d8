/**
 * Mutants of the checkers themselves. Each weakens one check in `conform`, the search, the safety
 * monitor, the catalog or the verdict, and names the test that must fail as a result. The change is
 * applied to a temporary copy of the build.
 */
import { execFile } from 'node:child_process'
import { cp, readFile, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { withTemporaryDirectory } from '../../scripts/running/Process.ts'
import { replaceOnce } from '../oracles/Variant.ts'
import type { MutantResult } from './kill.ts'

export interface CheckerMutant {
  readonly name: string
  /** The path of the module to change, relative to `src` and without the extension. */
  readonly file: string
  /** The text to replace. It must occur exactly once in the compiled file. */
  readonly passage: string
  readonly replacement: string
  /** The test that must fail: its file (relative to `test`, without `.test.ts`) and title pattern. */
  readonly test: readonly [file: string, name: string]
}

const OBSERVATION = 'check/observed/Observation'
const ADAPTER = 'cli/replay/adapter'
const snapshots = [
  OBSERVATION,
  'snapshot comparison covers the term, session fields and state machine state',
] as const

export const checkerMutants: readonly CheckerMutant[] = [
  {
    name: 'SeveralPersists',
    file: 'conform/transitions/CoreRules',
    passage: 'persists > 1',
    replacement: 'persists > 9',
    test: [
      'conform/transitions/conform',
      'detects a rule that persists twice, even if the disk ends up correct',
    ],
  },
  {
    name: 'RecoverUnchecked',
    file: 'conform/transitions/CoreRules',
    passage: "if (label.action === 'Restart')",
    replacement: 'if (false)',
    test: [
      'conform/transitions/conform',
      'detects a Restart rule that disagrees with recovery from disk',
    ],
  },
  {
    name: 'DiskStoredUnchecked',
    file: 'conform/transitions/CoreRules',
    passage: 'stored: disk.stored.map(contentOf)',
    replacement: 'stored: []',
    test: [
      'conform/transitions/conform',
      'detects a rule that never starts its asynchronous write',
    ],
  },
  {
    name: 'InternalMayChangeNothing',
    file: 'conform/transitions/Comparison',
    passage: "kind === 'internal' && sameRow(core, current)",
    replacement: 'false',
    test: [
      'conform/transitions/conform',
      'detects an internal action that changes nothing, even if both sides agree',
    ],
  },
  {
    name: 'SnapshotTermUnchecked',
    file: OBSERVATION,
    passage: 'lastIncludedTerm === undefined ||',
    replacement: 'true ||',
    test: snapshots,
  },
  {
    name: 'SessionLastIndexUnchecked',
    file: OBSERVATION,
    passage: 'lastIndex === undefined ||',
    replacement: 'true ||',
    test: snapshots,
  },
  {
    name: 'SessionResponseUnchecked',
    file: OBSERVATION,
    passage: 'response === undefined ||',
    replacement: 'true ||',
    test: snapshots,
  },
  {
    name: 'PieceStateUnchecked',
    file: OBSERVATION,
    passage: '(state === undefined ||',
    replacement: '(true ||',
    test: snapshots,
  },
  {
    name: 'LeaderMayShortenLog',
    file: 'safety/Leaders',
    passage: 'length >= longest.index',
    replacement: 'length >= longest.index - 1',
    test: ['safety/Rules', 'the faulty trace for LeaderAppendOnly violates only that rule'],
  },
  {
    name: 'HalfIsAQuorum',
    file: 'safety/Voters',
    passage: '.length * 2 > ids.length',
    replacement: '.length * 2 >= ids.length',
    test: ['safety/Voters', 'isQuorum agrees with brute force*'],
  },
  {
    name: 'QuorumsAlwaysOverlap',
    file: 'safety/Voters',
    passage: 'undefined : !disjoint',
    replacement: 'undefined : true',
    test: ['safety/Rules', 'the faulty trace for QuorumOverlap violates only that rule'],
  },
  {
    name: 'OverstatedMatchIndexIsBenign',
    file: 'check/catalog/ActionVariants',
    passage: "matchIndex < numberAt(response, 'matchIndex')",
    replacement: 'Number.isFinite(matchIndex)',
    test: [ADAPTER, 'overstating matchIndex is an unexplained deviation'],
  },
  {
    name: 'StaleVoteIsBenign',
    file: 'check/catalog/ActionVariants',
    passage: "context.evaluate('UpToDate', [request, server], state) === true",
    replacement: 'true',
    test: [ADAPTER, 'granting a pre-vote for a stale log is an unexplained deviation'],
  },
  {
    name: 'AnyWaiverWaivesAll',
    file: 'check/Verdict',
    passage: 'waive.includes(rule)',
    replacement: 'waive.length > 0',
    test: [ADAPTER, 'neither accepting its deviation nor waiving another rule hides a violation'],
  },
  {
    name: 'StrictIgnored',
    file: 'check/ConformanceResult',
    passage: '(strict || ',
    replacement: '(',
    test: [ADAPTER, 'a benign deviation fails a run only with --strict, unless it is accepted'],
  },
  {
    name: 'EndsWithAllGone',
    file: 'check/search/Search',
    passage: 'endsWithAll(view.stored, other.view.stored)',
    replacement: 'true',
    test: [
      'check/storage',
      'acknowledging one of two entries conforms only if they could have been written separately',
    ],
  },
]

const root = fileURLToPath(new URL('../../../', import.meta.url))

/**
 * Runs the mutant's test against a patched copy of the build. Returns 'Killed' only if an assertion
 * fails, because a module that fails to load says nothing about the test.
 */
export const killByTest = ({
  file,
  passage,
  replacement,
  test,
}: CheckerMutant): Promise<MutantResult> =>
  withTemporaryDirectory(async (directory) => {
    await cp(join(root, 'build'), join(directory, 'build'), { recursive: true })
    for (const name of ['node_modules', 'package.json', 'spec', 'test', 'src', 'traces'])
      await symlink(join(root, name), join(directory, name))
    const weakened = join(directory, 'build', 'src', `${file}.js`)
    await writeFile(weakened, replaceOnce(await readFile(weakened, 'utf8'), passage, replacement))
    const [testFile, name] = test
    const args = ['--tap', `build/test/${testFile}.test.js`, `--match=${name}`]
    const ava = join(root, 'node_modules', 'ava', 'entrypoints', 'cli.mjs')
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
