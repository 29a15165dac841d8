/**
 * Computes a structural key for an expression. Two expressions have the same key if they differ
 * only in source locations and the names of bound variables.
 */
import type { Binder, OperatorDefinition, Expr } from '../names/Ir.ts'

const binderKeys = new Set(['binder', 'at', 'self'])

type Shape = (expr: Expr, captured: readonly object[], hoisted: readonly Expr[]) => string

export const createShape = (): Shape => {
  const definitions = new Map<object, number>()
  const numberOf = (known: Map<object, number>, key: object): number => {
    const found = known.get(key) ?? known.size
    known.set(key, found)
    return found
  }
  return (expr, captured, hoisted) => {
    const names = new Map<object, number>(captured.map((key, k) => [key, k]))
    const binder = (of: Binder): string => `b${String(numberOf(names, of))}`
    const definition = (of: OperatorDefinition): string => {
      const capturedIndex = captured.indexOf(of)
      return capturedIndex >= 0
        ? `c${String(capturedIndex)}`
        : `d${String(numberOf(definitions, of))}`
    }
    return JSON.stringify(expr, (key, value: unknown) => {
      const hole = hoisted.indexOf(value as Expr)
      if (hole >= 0) return `h${String(hole)}`
      if (key === 'span' || key === 'level') return undefined
      if (binderKeys.has(key) && value !== undefined) return binder(value as Binder)
      if (key === 'binders' || key === 'params') return (value as Binder[]).map(binder)
      if (key === 'definition') return definition(value as OperatorDefinition)
      if (key === 'definitions') return (value as OperatorDefinition[]).map(definition)
      return value
    })
  }
}
