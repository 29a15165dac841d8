/** `init --lab`: what a lab of MIT's 6.5840, or of a course with the same network, needs to record its Raft. */
import { join } from 'node:path'
import type { Either } from 'fp-ts/lib/Either.js'
import { left, right } from 'fp-ts/lib/Either.js'
import type { ExitCode } from './ExitCode.ts'
import { HOLDS } from './ExitCode.ts'
import type { Io } from './io/Io.ts'
import type { Problem } from './Problem.ts'
import { printJson, refuse, type CommonOptions } from './Subcommand.ts'

/** What the recorder does besides, under the same name; the network's own then begins with a small letter. */
const RECORDED = [
  'func MakeNetwork(',
  'func MakeService(',
  'func (e *ClientEnd) Call(',
  'func (rn *Network) DeleteServer(',
] as const

const inSmall = (declaration: string): string =>
  declaration.replace(/\w+\($/, (name) => name.charAt(0).toLowerCase() + name.slice(1))

/** The network as the recorder needs it, whether or not it is so already. */
const withRecorder = (file: string, network: string): Either<Problem, string> => {
  const unknown = RECORDED.find(
    (declaration) => !network.includes(declaration) && !network.includes(inSmall(declaration)),
  )
  return unknown === undefined
    ? right(
        RECORDED.reduce(
          (text, declaration) => text.replace(declaration, inSmall(declaration)),
          network,
        ),
      )
    : left({
        file,
        message: `has no "${unknown}...", expected the network of MIT's labs, and nothing was written; to log from another one, see docs/TraceFormat.md`,
      })
}

/** A file of `integrations/recorders/go`, where it comes to lie, and what it says otherwise there. */
type Copy = readonly [from: string, to: string, adapted: (text: string) => string]

/** The test that tells the verdict imports the network as the Raft does; without a Raft there is none. */
const copiesFor = (network: string, tests: string, raft: string): readonly Copy[] => {
  const recorder: readonly Copy[] = [
    ['lab/raft_trace.go', join(network, 'raft_trace.go'), (text) => text],
    [
      'rafttrace/trace.go',
      join(network, 'raft_trace_base.go'),
      (text) => text.replace('package rafttrace', 'package labrpc'),
    ],
  ]
  const imported = /"[^"\n]*\blabrpc"/.exec(raft)?.[0]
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

/** Writes all that is missing, or nothing: no file compiles without the others. */
const install = async (
  io: Io,
  file: string,
  copies: readonly Copy[],
): Promise<Either<Problem, readonly string[]>> => {
  const network = await io.readText(file)
  if (network._tag === 'Left') return network
  const changed = withRecorder(file, network.right)
  if (changed._tag === 'Left') return changed
  const missing = new Map<string, string>()
  for (const [from, to, adapted] of copies) {
    const text = await io.readText(join(io.packageRoot, 'integrations', 'recorders', 'go', from))
    if (text._tag === 'Left') return text
    if (!(await io.isFile(to))) missing.set(to, adapted(text.right))
  }
  const isOld = changed.right !== network.right
  const written = isOld ? await io.writeText(file, changed.right) : right(undefined)
  if (written._tag === 'Left') return written
  const created = await io.createFiles(missing)
  if (created._tag === 'Left') {
    await io.writeText(file, network.right)
    return created
  }
  return right([...missing.keys(), ...(isOld ? [file] : [])])
}

/** The lines of the Raft that are left to its author: where they are, and what to write. */
const linesToChange = (file: string, raft: string): readonly string[] => {
  const lines = raft.split('\n')
  const after = (start: RegExp, wanted: RegExp): string => {
    const from = lines.findIndex((line) => start.test(line))
    const at = lines.findIndex((line, k) => k > from && wanted.test(line))
    return from < 0 || at < 0 ? file : `${file}:${at + 1}`
  }
  const restored = /^\s+rf\.readPersist\(/
  const made = lines.some((line) => restored.test(line)) ? restored : /^func Make\(/
  return [
    ...(raft.includes('labrpc.Mutex')
      ? []
      : [
          `${after(/^type Raft struct/, /\bsync\.(RW)?Mutex/)}: mu labrpc.Mutex, in place of sync.Mutex`,
        ]),
    ...(raft.includes('.Record(rf)')
      ? []
      : [
          `${after(made, /^\s+go /)}: rf.mu.Record(rf), before Make starts its goroutines, with the state read from the persister`,
        ]),
  ]
}

const firstFile = async (io: Io, files: readonly string[]): Promise<string | undefined> => {
  for (const file of files) if (await io.isFile(file)) return file
  return undefined
}

export const runInitLab = async (
  folder: string,
  options: CommonOptions,
  io: Io,
): Promise<ExitCode> => {
  const sources = [join(folder, 'src'), folder]
  const network = await firstFile(
    io,
    sources.map((source) => join(source, 'labrpc', 'labrpc.go')),
  )
  if (network === undefined)
    return refuse(io, options, {
      file: folder,
      message: 'has neither src/labrpc/labrpc.go nor labrpc/labrpc.go; name the folder of the labs',
    })
  const raft = await firstFile(
    io,
    ['raft1', 'raft'].map((name) => join(network, '..', '..', name, 'raft.go')),
  )
  const text = raft === undefined ? right('') : await io.readText(raft)
  if (text._tag === 'Left') return refuse(io, options, text.left)
  const change = linesToChange(raft ?? 'raft.go', text.right)
  const tests = raft === undefined ? join(network, '..', '..', 'raft') : join(raft, '..')
  const wrote = await install(io, network, copiesFor(join(network, '..'), tests, text.right))
  if (wrote._tag === 'Left') return refuse(io, options, wrote.left)
  const next = [
    `(cd ${tests} && RAFT_TRACE=traces go test -run '[^D]$')`,
    `${io.program} check ${join(tests, 'traces')}/*/*.ndjson`,
  ]
  if (options.json) await printJson(io, { wrote: wrote.right, change, next })
  else
    await io.stdout([
      ...wrote.right.map((file) => `wrote ${file}`),
      ...(change.length === 0 ? [] : ['Now change these lines of the Raft:']),
      ...change.map((line) => `  ${line}`),
      'Then run the tests, the last of which tells the verdict; check tells it again:',
      ...next.map((line) => `  ${line}`),
    ])
  return HOLDS
}
