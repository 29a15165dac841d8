import * as E from 'fp-ts/lib/Either.js'
import type * as t from 'io-ts'

/** Describes the most deeply nested validation error, which is the most specific one for a union. */
const describe = (errors: t.Errors): string => {
  const [{ context } = { context: [] }] = errors.toSorted(
    (a, b) => b.context.length - a.context.length,
  )
  const keys = context.map(({ key }) => key).filter((key) => /\D/.test(key))
  return `${keys.join('.').slice(0, 100) || 'it'} should be ${context.at(-1)?.type.name ?? 'valid'}`
}

/** Decodes an untrusted value. A recursive codec throws if the value is nested too deeply. */
export const decode = <A>(codec: t.Type<A>, value: unknown): E.Either<string, A> => {
  try {
    return codec.is(value) ? E.right(value) : E.mapLeft(describe)(codec.decode(value))
  } catch (error) {
    return E.left(E.toError(error).message)
  }
}
