/** `init`: what a repository with a Raft of its own needs to be checked from today on. */
import { join } from 'node:path'
import { Option } from 'commander'
import type { Either } from 'fp-ts/lib/Either.js'
import { right } from 'fp-ts/lib/Either.js'
import type { ExitCode } from './ExitCode.ts'
import { HOLDS } from './ExitCode.ts'
import { runInitLab } from './initLab.ts'
import type { Io } from './io/Io.ts'
import type { Problem } from './Problem.ts'
import { recorders, type Recorder } from './recorders.ts'
import { printJson, refuse, subcommand, type CommonOptions, type Subcommand } from './Subcommand.ts'

const SAMPLE = 'raft-traces/sample.ndjson'

/** The files of `integrations/starter/` in this package, which lie there as they come to lie in the repository. */
const starterFiles = [
  [SAMPLE, 'an election and a committed command, as servers log them'],
  ['.github/workflows/raft-conformance.yml', 'checks raft-traces/ on GitHub, with every push'],
] as const

/** Copies files from a folder of this package, all or none. Gives where they are now. */
const copy = async (
  io: Io,
  from: string,
  files: readonly string[],
  to: string,
): Promise<Either<Problem, readonly string[]>> => {
  const texts = new Map<string, string>()
  for (const file of files) {
    const text = await io.readText(join(io.packageRoot, from, file))
    if (text._tag === 'Left') return text
    texts.set(join(to, file), text.right)
  }
  const created = await io.createFiles(texts)
  return created._tag === 'Left' ? created : right([...texts.keys()])
}

/** The single executable holds no pages. */
const placeOf = async (io: Io, page: string): Promise<string> => {
  const here = join(io.packageRoot, 'docs', page)
  return (await io.isFile(here)) ? here : `docs/${page} of raft-conformance`
}

const runInitRecorder = async (
  { language, files, page }: Recorder,
  folder: string,
  options: CommonOptions,
  io: Io,
): Promise<ExitCode> => {
  const wrote = await copy(io, join('integrations', 'recorders', language), files, folder)
  if (wrote._tag === 'Left') return refuse(io, options, wrote.left)
  const place = await placeOf(io, page)
  const next = `${io.program} check traces/run1/*.ndjson`
  if (options.json) await printJson(io, { wrote: wrote.right, page: place, next })
  else
    await io.stdout([
      ...wrote.right.map((file) => `wrote ${file}`),
      `The lines to add to your program: ${place}`,
      'Then run it with RAFT_TRACE=traces/run1 in its environment, and check the run:',
      `  ${next}`,
    ])
  return HOLDS
}

export const runInit = async (
  folder: string,
  options: CommonOptions,
  io: Io,
): Promise<ExitCode> => {
  const files = starterFiles.map(([file]) => file)
  const wrote = await copy(io, join('integrations', 'starter'), files, folder)
  if (wrote._tag === 'Left') return refuse(io, options, wrote.left)
  const next = `${io.program} check ${join(folder, SAMPLE)}`
  if (options.json) await printJson(io, { wrote: wrote.right, next })
  else
    await io.stdout([
      ...starterFiles.map(([file, what]) => `wrote ${join(folder, file)}: ${what}`),
      'Next, a first check, which passes:',
      `  ${next}`,
      `Then log what your own servers do: ${await placeOf(io, 'TraceFormat.md')}`,
    ])
  return HOLDS
}

const presentation = {
  name: 'init',
  summary: 'begin to check a Raft of your own',
  description: `Writes a sample trace and a workflow for GitHub Actions into the folder of a
repository, and says how to go on. A file that exists is never overwritten.

With --recorder it copies a recorder into the folder instead: source files that write the
traces of a library, or of a Raft of your own in that language.

With --lab it puts a recorder into a lab of distributed systems, MIT's 6.5840 or one with
the same network, changes four names in its labrpc.go, and says which two lines of the
Raft to change.`,
  exits: {
    holds: 'the files are written',
    found: 'does not occur',
    unusable: 'a file exists already, is no lab, or cannot be written; none was',
    undecided: 'does not occur',
  },
  examples: [
    ['raft-conformance init', 'in the folder of the repository'],
    ['raft-conformance init ../my-raft', 'in another'],
    ['raft-conformance init --recorder raft-rs src', 'to record the crate raft'],
    ['raft-conformance init --lab ~/6.5840', 'to record the Raft of a lab'],
  ],
} as const

interface InitOptions extends CommonOptions {
  readonly lab: boolean
  readonly recorder?: keyof typeof recorders
}

export const initCommand: Subcommand = (io, finish) =>
  subcommand(presentation)
    .argument(
      '[folder]',
      'the top folder of your repository; for a recorder, that of your sources',
      '.',
    )
    .option('--lab', 'the folder is a lab: record its Raft', false)
    .addOption(
      new Option('--recorder <name>', 'copy the recorder for a library or a language')
        .choices(Object.keys(recorders))
        .conflicts('lab'),
    )
    .action(async (folder: string, options: InitOptions) => {
      const { lab, recorder } = options
      if (recorder === undefined) finish(await (lab ? runInitLab : runInit)(folder, options, io))
      else finish(await runInitRecorder(recorders[recorder], folder, options, io))
    })
