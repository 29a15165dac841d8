/** `check --follow`: the logs of one run are judged while they grow. ADR 0022 says why that is sound. */
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, isRight, left, right } from 'fp-ts/lib/Either.js'
import type { GoingOn } from '../../check/differences/GoingOn.ts'
import { count } from '../../report/Figures.ts'
import type { FileIo, Io, Watch } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { groupsIn } from './groups.ts'
import { looking } from './lookInto.ts'

export interface Following {
  /** Here files have no end, only pauses. */
  readonly io: FileIo
  /** Says how far the check is, if it is time to. */
  readonly tell: (checker: GoingOn) => void
  /** When all that was written is checked: waits a little, and says whether to look again. */
  readonly goesOn: (checker: GoingOn) => Promise<boolean>
  /** What has happened to a file meanwhile, so that no verdict counts. */
  readonly problem: () => Problem | undefined
}

const TELLS_EVERY_MS = 1000

/** Waits for the first line of a file, which tells whose log it is; or says why it cannot be followed. */
const begun = async (io: Io, { pause }: Watch, file: string): Promise<Problem | undefined> => {
  if (!(await io.isFile(file)))
    return { file, message: 'no such file; --follow takes files that exist, and no pipes' }
  for (let looks = 0; ; looks++) {
    const first = await looking(io).lookInto(file)
    if (isLeft(first)) return first.left
    if (first.right.header.options === undefined)
      return {
        file,
        line: 1,
        message: '--follow needs "options" in the header; name them, or give []',
      }
    if (first.right.servers.length > 0) return undefined
    if (looks === 0) io.stderr([`${file}: waiting for the first line behind the header`])
    const paused = await pause()
    if (isRight(paused) && paused.right === 'interrupted') return undefined
  }
}

/** @returns how to follow the files, once each has a line; or why they cannot be */
export const follow = async (
  io: Io,
  files: readonly string[],
): Promise<Either<Problem, Following>> => {
  const watch = io.watch()
  let problem: Problem | undefined
  for (const file of files) problem ??= await begun(io, watch, file)
  if (problem !== undefined) return left(problem)
  if ((await groupsIn(io, files)).length > 0)
    return left({ message: '--follow takes one run, and these lines name groups; leave it out' })
  let told = { at: Number.NEGATIVE_INFINITY, events: 0 }
  let wasLastLook = false
  return right({
    io: {
      ...io,
      stderrIsTerminal: false,
      openFile: (file) => Promise.resolve(right(watch.read(file))),
    },
    tell: (checker) => {
      if (io.now() - told.at < TELLS_EVERY_MS) return
      const { events } = checker.report()
      if (events === told.events) return
      told = { at: io.now(), events }
      io.stderr([`so far: ${checker.end().verdict}, ${count(events)} events`])
    },
    goesOn: async (checker) => {
      if (wasLastLook || checker.end().verdict !== 'conforms') return false
      const paused = await watch.pause()
      if (isLeft(paused)) problem = paused.left
      else wasLastLook = paused.right === 'interrupted'
      return problem === undefined
    },
    problem: () => problem,
  })
}
