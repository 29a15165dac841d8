/** `replay --adapter --bugs`: has an implementation the bugs that others had? */
import type { Either } from 'fp-ts/lib/Either.js'
import { tryBugs, type Subject } from '../../adapter/gallery/Bug.ts'
import { giveUp } from '../../adapter/gallery/Cluster.ts'
import { gallery } from '../../adapter/gallery/Gallery.ts'
import { showFindings } from '../../report/Gallery.ts'
import { initText, inputText, readReady, readTaken, type Ready } from '../../trace/Adapter.ts'
import { FOUND, HOLDS, UNDECIDED, type ExitCode } from '../ExitCode.ts'
import type { Conversation } from '../io/conversation.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { printJson, refuse } from '../Subcommand.ts'
import { ask, complaint, type AdapterOptions } from './adapter.ts'

interface Session {
  conversation?: Conversation | undefined
  ready?: Ready
  /** How the process failed first. */
  failure?: Problem
  /** The lines of the last run, each question before its answer. */
  said: string[]
}

/** A process that fails costs one row: many a library panics where it has a bug. The next run has a new one. */
const subjectOf = (io: Io, options: AdapterOptions, session: Session): Subject => {
  const answerTo = async <A>(
    question: string,
    seconds: number,
    read: (line: string) => Either<string, A>,
  ): Promise<A> => {
    const conversation = (session.conversation ??= io.converse(
      options.adapter,
      options.longestLine,
    ))
    session.said.push(question)
    const answer = await ask(conversation, question, seconds, read)
    if (answer._tag === 'Right') {
      session.said.push(answer.right[1])
      return answer.right[0]
    }
    await conversation.close()
    session.conversation = undefined
    session.failure ??= complaint(answer.left, conversation.complaints())
    return giveUp(`the adapter failed: ${answer.left}`)
  }
  return {
    begin: async (cluster) => {
      if (session.failure && !session.ready) giveUp('the adapter does not start')
      session.said = []
      const ready = await answerTo(initText(cluster), options.startWithin, readReady)
      if ('ready' in ready) session.ready = ready
      return ready
    },
    ask: (input) => answerTo(inputText(input), options.answerWithin, readTaken),
  }
}

/** Tries the implementation for the named bugs of the gallery; without names, for all. */
export const runBugs = async (
  names: readonly string[],
  options: AdapterOptions,
  io: Io,
): Promise<ExitCode> => {
  const unknown = names.find((name) => !gallery.some((bug) => bug.name === name))
  if (unknown !== undefined)
    return refuse(io, options, {
      message: `${unknown} is no bug of the gallery; --bugs without a name lists them all`,
    })
  const session: Session = { said: [] }
  const wanted = gallery.filter(({ name }) => names.length === 0 || names.includes(name))
  const bugs = await tryBugs(wanted, subjectOf(io, options, session))
  await session.conversation?.close()
  const { ready, failure, said } = session
  if (failure && !ready) return refuse(io, options, failure)
  if (options.save !== undefined) {
    const saved = await io.writeText(options.save, `${said.join('\n')}\n`)
    if (saved._tag === 'Left') return refuse(io, options, saved.left)
  }
  if (options.json) await printJson(io, { implementation: ready?.implementation, bugs })
  else await io.stdout(showFindings(bugs))
  if (failure) io.stderr([`the adapter failed: ${failure.message}`, ...(failure.details ?? [])])
  if (bugs.some(({ verdict }) => verdict === 'has it')) return FOUND
  return !failure && bugs.some(({ verdict }) => verdict === 'has not') ? HOLDS : UNDECIDED
}
