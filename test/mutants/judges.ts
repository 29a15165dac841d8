/**
 * Who judges can be wrong too: a check that is left out of the comparison or of `check`, and the test
 * that notices. The line is changed in a copy of what was compiled, so that nothing else is touched.
 */
import { execFile } from 'node:child_process'
import { cp, readFile, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { inTemporaryFolder } from '../../scripts/running/Process.ts'
import { replaceOnce } from '../oracles/Variant.ts'
import type { Fate } from './kill.ts'

export interface JudgeMutant {
  readonly name: string
  /** Below `src`, without its ending. */
  readonly file: string
  /** It must occur in the compiled file exactly once. */
  readonly passage: string
  readonly replacement: string
  /** The file of the test below `test`, and the name of the test that must fail. */
  readonly test: readonly [file: string, name: string]
}

const OBSERVATION = 'check/observed/Observation'
const PROPERTIES = 'check/known/Properties'
const snapshots = [
  OBSERVATION,
  'of a snapshot its term is compared, and each part of its sessions and its state',
] as const

export const judgeMutants: readonly JudgeMutant[] = [
  {
    name: 'SeveralPersists',
    file: 'conform/transitions/CoreRules',
    passage: 'persists > 1',
    replacement: 'persists > 9',
    test: [
      'conform/transitions/conform',
      'a rule that persists twice is found, though the disk is right',
    ],
  },
  {
    name: 'RecoverUnchecked',
    file: 'conform/transitions/CoreRules',
    passage: "if (label.action === 'Restart')",
    replacement: 'if (false)',
    test: [
      'conform/transitions/conform',
      'a server that restarts otherwise than from its disk is found',
    ],
  },
  {
    name: 'DiskStoredUnchecked',
    file: 'conform/transitions/CoreRules',
    passage: 'stored: disk.stored.map(contentOf)',
    replacement: 'stored: []',
    test: [
      'conform/transitions/conform',
      'a write that never begins is found, though what is on disk is right',
    ],
  },
  {
    name: 'InternalMayChangeNothing',
    file: 'conform/transitions/Comparison',
    passage: "kind === 'internal' && sameRow(core, here)",
    replacement: 'false',
    test: [
      'conform/transitions/conform',
      'an internal action that changes nothing is found, though both sides take it',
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
    name: 'CompletenessLastTermOnly',
    file: PROPERTIES,
    passage: 'committedIn < after.currentTerm',
    replacement: 'committedIn === after.currentTerm - 1',
    test: [PROPERTIES, 'Leader Completeness: a leader of a later term without a committed entry'],
  },
  {
    name: 'LogMatchingFrom',
    file: PROPERTIES,
    passage: 'commonLength(logs.before, logs.after) + 1',
    replacement: 'commonLength(logs.before, logs.after) + 2',
    test: [PROPERTIES, 'Log Matching: the first entry that a log takes on is compared too'],
  },
  {
    name: 'RestartedForever',
    file: 'check/Checker',
    passage: 'memory.mayHaveRestarted.delete(server)',
    replacement: '',
    test: [
      'check/Checker',
      'commitIndex may go back over a restart, and is held to its past again from there on',
    ],
  },
  {
    name: 'EndsWithAllGone',
    file: 'check/search/Search',
    passage: 'endsWithAll(view.stored, other.view.stored)',
    replacement: 'true',
    test: [
      'check/storage',
      'a log may have been written at once or entry by entry, and what is acknowledged tells',
    ],
  },
]

const root = fileURLToPath(new URL('../../../', import.meta.url))

/** Whether the test fails by an assertion: what cannot be loaded has noticed nothing. */
export const seenByTest = ({ file, passage, replacement, test }: JudgeMutant): Promise<Fate> =>
  inTemporaryFolder(async (folder) => {
    await cp(join(root, 'build'), join(folder, 'build'), { recursive: true })
    for (const name of ['node_modules', 'package.json', 'spec', 'test', 'src'])
      await symlink(join(root, name), join(folder, name))
    const weakened = join(folder, 'build', 'src', `${file}.js`)
    await writeFile(weakened, replaceOnce(await readFile(weakened, 'utf8'), passage, replacement))
    const [testFile, name] = test
    const args = ['--tap', `build/test/${testFile}.test.js`, `--match=${name}`]
    const ava = join(root, 'node_modules', 'ava', 'entrypoints', 'cli.mjs')
    const output = await promisify(execFile)(process.execPath, [ava, ...args], {
      cwd: folder,
    }).then(
      ({ stdout }) => stdout,
      (error: unknown) => String((error as { stdout?: unknown }).stdout),
    )
    return /^not ok [\s\S]*assertion: /m.test(output)
      ? { _tag: 'Killed', model: testFile.replace(/.*\//, ''), depth: 1, what: name }
      : { _tag: 'Survived', what: output.slice(-300) }
  })
