/**
 * Implements `init --lab`, which installs a trace recorder in the MIT 6.5840 labs or in other labs
 * that use the labrpc package.
 */
import { basename, dirname, join, relative } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import type { ExitCode } from './ExitCode.ts'
import { EXIT_OK } from './ExitCode.ts'
import type { Io } from './io/Io.ts'
import type { Problem } from './Problem.ts'
import { printJson, reportProblem, type CommonOptions } from './Subcommand.ts'
import { quotePath } from './shellQuote.ts'

/**
 * The labrpc functions that the recorder wraps. Each wrapper takes over the exported name, so the
 * original function is renamed to start with a lowercase letter.
 */
const WRAPPED_FUNCTIONS = [
  'func MakeNetwork(',
  'func MakeService(',
  'func (e *ClientEnd) Call(',
  'func (rn *Network) DeleteServer(',
] as const

const unexported = (declaration: string): string =>
  declaration.replace(/\w+\($/, (name) => name.charAt(0).toLowerCase() + name.slice(1))

/**
 * Returns the source of labrpc.go with the wrapped functions renamed. A source that is already
 * patched is returned unchanged. Returns a `Problem` if one of the functions is missing.
 */
const patchLabrpc = (file: string, network: string): E.Either<Problem, string> => {
  const notFound = WRAPPED_FUNCTIONS.find(
    (declaration) => !network.includes(declaration) && !network.includes(unexported(declaration)),
  )
  return notFound === undefined
    ? E.right(
        WRAPPED_FUNCTIONS.reduce(
          (text, declaration) => text.replace(declaration, unexported(declaration)),
          network,
        ),
      )
    : E.left({
        file,
        message: `cannot find "${notFound}...", expected the labrpc package from the MIT labs; nothing was written. To record traces with a different RPC package, see docs/check/instrument.md`,
      })
}

/** A file to copy from `integrations/recorders/go`, with its destination and a text transform. */
type Copy = readonly [from: string, to: string, transform: (text: string) => string]

/**
 * Returns the files to copy. The Go test that reports the verdict needs labrpc's import path, which
 * comes from `raftSource`. If `raftSource` does not import labrpc, the test is omitted.
 */
const copiesFor = (network: string, tests: string, raftSource: string): readonly Copy[] => {
  const recorder: readonly Copy[] = [
    ['lab/raft_trace.go', join(network, 'raft_trace.go'), (text) => text],
    ['lab/raft_trace_fields.go', join(network, 'raft_trace_fields.go'), (text) => text],
    [
      'rafttrace/trace.go',
      join(network, 'raft_trace_base.go'),
      (text) => text.replace('package rafttrace', 'package labrpc'),
    ],
  ]
  const imported = /"[^"\n]*\blabrpc"/.exec(raftSource)?.[0]
  return imported === undefined
    ? recorder
    : [
        ...recorder,
        [
          'lab/raft_trace_test.go',
          join(tests, 'raft_trace_test.go'),
          (text) => text.replace('"lab/labrpc"', imported),
        ],
      ]
}

/** Returns the text of each copy whose destination does not exist yet, by destination. */
const readMissing = async (
  io: Io,
  copies: readonly Copy[],
): Promise<E.Either<Problem, ReadonlyMap<string, string>>> => {
  const missing = new Map<string, string>()
  for (const [from, to, transform] of copies) {
    const text = await io.readText(join(io.packageRoot, 'integrations', 'recorders', 'go', from))
    if (E.isLeft(text)) return text
    if (!(await io.isFile(to))) missing.set(to, transform(text.right))
  }
  return E.right(missing)
}

/**
 * Patches labrpc.go, creates the recorder files that do not exist yet, and returns the paths
 * written. On failure, restores labrpc.go, because a partial installation would not compile.
 */
const install = (
  io: Io,
  directory: string,
  file: string,
  copies: readonly Copy[],
): Promise<E.Either<Problem, readonly string[]>> =>
  pipe(
    TE.Do,
    TE.bind('original', () => () => io.readText(file)),
    TE.bind('patched', ({ original }) => TE.fromEither(patchLabrpc(file, original))),
    TE.bind('missing', () => () => readMissing(io, copies)),
    TE.flatMap(({ original, patched, missing }) => {
      const needsPatch = patched !== original
      const createOrRestore = pipe(
        () => io.createFiles(missing, directory),
        TE.tapError(() => TE.fromTask(() => io.writeText(file, original))),
      )
      return pipe(
        needsPatch ? () => io.writeText(file, patched) : TE.right(undefined),
        TE.flatMap(() => createOrRestore),
        TE.as([...missing.keys(), ...(needsPatch ? [file] : [])]),
      )
    }),
  )()

/** Returns the edits that the student still has to make in raft.go, as `file:line: instruction`. */
const linesToChange = (file: string, raftSource: string): readonly string[] => {
  const lines = raftSource.split('\n')
  const locate = (start: RegExp, target: RegExp): string => {
    const from = lines.findIndex((line) => start.test(line))
    const at = lines.findIndex((line, k) => k > from && target.test(line))
    return from < 0 || at < 0 ? file : `${file}:${at + 1}`
  }
  const restored = /^\s+rf\.readPersist\(/
  const anchor = lines.some((line) => restored.test(line)) ? restored : /^func Make\(/
  return [
    ...(raftSource.includes('labrpc.Mutex')
      ? []
      : [
          `${locate(/^type Raft struct/, /\bsync\.(RW)?Mutex/)}: declare mu as labrpc.Mutex instead of sync.Mutex`,
        ]),
    ...(raftSource.includes('.Record(rf)')
      ? []
      : [
          `${locate(anchor, /^\s+go /)}: call rf.mu.Record(rf) in Make, after reading the persisted state and before starting any goroutines`,
        ]),
  ]
}

const firstFile = async (io: Io, files: readonly string[]): Promise<string | undefined> => {
  for (const file of files) if (await io.isFile(file)) return file
  return undefined
}

/**
 * Returns the command that runs the tests in a directory. Since 2026, the tests start each server
 * from a program that only `make` rebuilds, so `go test` would test an earlier solution.
 */
const testCommand = async (io: Io, tests: string): Promise<string> => {
  const [source, lab] = [dirname(tests), basename(tests)]
  return (await io.isFile(join(source, 'main', `${lab}d.go`)))
    ? `(cd ${quotePath(source)} && RAFT_TRACE=traces make RUN='-timeout 30m' ${lab})`
    : `(cd ${quotePath(tests)} && RAFT_TRACE=traces go test -timeout 30m)`
}

/**
 * Installs the recorder in the labs under `directory`, prints the remaining manual steps, and
 * returns the exit code.
 */
export const runInitLab = async (
  directory: string,
  options: CommonOptions,
  io: Io,
): Promise<ExitCode> => {
  const sources = [join(directory, 'src'), directory]
  const network = await firstFile(
    io,
    sources.map((source) => join(source, 'labrpc', 'labrpc.go')),
  )
  if (network === undefined)
    return reportProblem(io, options, {
      file: directory,
      message:
        'cannot find src/labrpc/labrpc.go or labrpc/labrpc.go; specify the root directory of the labs',
    })
  const withoutLinks = join(await io.realPath(directory), relative(directory, network))
  if ((await io.realPath(network)) !== withoutLinks)
    return reportProblem(io, options, {
      file: network,
      message:
        'is reached through a symbolic link, so nothing was written; replace the link with its target',
    })
  const raftPath = await firstFile(
    io,
    ['raft1', 'raft'].map((name) => join(network, '..', '..', name, 'raft.go')),
  )
  const text = raftPath === undefined ? E.right('') : await io.readText(raftPath)
  if (E.isLeft(text)) return reportProblem(io, options, text.left)
  const change = linesToChange(raftPath ?? 'raft.go', text.right)
  const tests = raftPath === undefined ? join(network, '..', '..', 'raft') : join(raftPath, '..')
  const wrote = await install(
    io,
    directory,
    network,
    copiesFor(join(network, '..'), tests, text.right),
  )
  if (E.isLeft(wrote)) return reportProblem(io, options, wrote.left)
  const next = [
    await testCommand(io, tests),
    `${io.program} check ${quotePath(join(tests, 'traces'))}`,
  ]
  if (options.json) await printJson(io, { wrote: wrote.right, change, next })
  else
    await io.stdout([
      ...wrote.right.map((file) => `wrote ${file}`),
      ...(change.length === 0 ? [] : ['Make these changes in your Raft implementation:']),
      ...change.map((line) => `  ${line}`),
      'Then run the tests. The last test reports the verdict, and you can also run check yourself:',
      ...next.map((line) => `  ${line}`),
    ])
  return EXIT_OK
}
