/** Reads the history of clients that a file holds, and refuses what is none. */
import type { Operation } from '../../src/sim/History.ts'

const OPERATIONS = ['get', 'set', 'append', 'delete'] as const
type Name = (typeof OPERATIONS)[number]

const isName = (name: unknown): name is Name => OPERATIONS.some((known) => known === name)

const isTime = (time: unknown): time is number => Number.isSafeInteger(time) && Number(time) >= 0

/** A field of what a line holds; undefined where it has none. */
const fieldOf = (line: unknown, name: string): unknown =>
  typeof line === 'object' && line !== null
    ? Object.entries(line).find(([key]) => key === name)?.[1]
    : undefined

const parsed = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch {
    throw new Error('it is not JSON; expected one operation as an object')
  }
}

/** The value of a command that needs one. */
const valueOf = (line: unknown, operation: Name): { readonly value?: string } => {
  const value = fieldOf(line, 'value')
  if (operation === 'get' || operation === 'delete') return {}
  if (typeof value !== 'string') throw new Error(`expected "value", a text, for ${operation}`)
  return { value }
}

/** @throws Error that says what was expected */
const operationIn = (text: string): Operation => {
  const line = parsed(text)
  const field = (name: string): unknown => fieldOf(line, name)
  const client = field('client')
  const invoke = field('invoke')
  const returned = field('return')
  const operation = field('operation')
  const key = field('key')
  const result = field('result')
  if (!isTime(client)) throw new Error('expected "client", a number')
  if (!isTime(invoke)) throw new Error('expected "invoke", a time in whole microseconds')
  if (!isName(operation)) throw new Error(`expected "operation", one of ${OPERATIONS.join(', ')}`)
  if (typeof key !== 'string' || key === '') throw new Error('expected "key", a text')
  const asked = { client, invoke, operation, key, ...valueOf(line, operation) }
  if (returned === null) return { ...asked, return: null }
  if (!isTime(returned) || returned < invoke)
    throw new Error('expected "return", a time not before "invoke", or null without an answer')
  if (result !== null && typeof result !== 'string')
    throw new Error('expected "result", a text, or null where the key held nothing')
  return { ...asked, return: returned, result }
}

/**
 * @param name of the file, for what is said of it
 * @throws Error with file and line, also where there is nothing to judge
 */
export const readHistory = (name: string, text: string): readonly Operation[] => {
  const operations = text
    .replace(/\n$/, '')
    .split('\n')
    .flatMap((line, k) => {
      if (line === '' && text.trim() === '') return []
      try {
        return [operationIn(line)]
      } catch (error) {
        const message = error instanceof Error ? error.message : String(error)
        throw new Error(`${name}:${String(k + 1)}: ${message}`, { cause: error })
      }
    })
  if (!operations.some((operation) => operation.return !== null))
    throw new Error(
      `${name}: ${String(operations.length)} operations, none of which is completed; there is nothing to judge`,
    )
  return operations
}
