/** Reports code that the translator does not accept. */
import { relative } from 'node:path'
import { type Either, left, right } from 'fp-ts/lib/Either.js'
import type ts from 'typescript'

/** The `cause` of a rejection, before and after its message has a location. */
const [UNLOCATED, LOCATED] = [Symbol('unlocated'), Symbol('located')]

/** Returns a position as `file:line`. */
const locationOf = (file: ts.SourceFile, position: number): string =>
  `${relative('.', file.fileName)}:${file.getLineAndCharacterOfPosition(position).line + 1}`

/** Stops the translation because of the text at a position. */
export const rejectAt = (file: ts.SourceFile, position: number, reason: string): never => {
  throw new Error(
    `${locationOf(file, position)}: cannot be translated to Lean: ${reason}. Use the subset in scripts/proof/core/Translation.ts, or extend the translator.`,
    { cause: LOCATED },
  )
}

/** Stops the translation. The innermost call of `within` supplies the location. */
export const reject = (reason: string): never => {
  throw new Error(reason, { cause: UNLOCATED })
}

/** Rejects the code unless it meets a condition that the translation relies on. */
export function demand(condition: boolean, reason: string): asserts condition {
  if (!condition) reject(reason)
}

const reasonOf = (error: unknown): string | undefined => {
  // Types such as `type T = T[]` unfold forever, in the translator or in the compiler.
  if (error instanceof RangeError && error.message.includes('call stack'))
    return 'the code or its type is recursive or too deeply nested'
  return error instanceof Error && error.cause === UNLOCATED ? error.message : undefined
}

/** Runs `translate`, and attributes a rejection that has no location yet to `node`. */
export const within = <A>(node: ts.Node, translate: () => A): A => {
  try {
    return translate()
  } catch (error) {
    const reason = reasonOf(error)
    if (reason === undefined) throw error
    const excerpt = node
      .getText()
      .replace(/\s+/g, ' ')
      .replace(/(?<=^.{50}).{4,}/, '...')
    return rejectAt(node.getSourceFile(), node.getStart(), `${reason}, in \`${excerpt}\``)
  }
}

/** Returns the result of `translate`, or the message of its rejection. */
export const catchRejection = <A>(translate: () => A): Either<string, A> => {
  try {
    return right(translate())
  } catch (error) {
    if (error instanceof Error && (error.cause === LOCATED || error.cause === UNLOCATED))
      return left(error.message)
    throw error
  }
}
