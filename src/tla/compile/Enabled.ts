/**
 * ENABLED A: the action is run on slots of its own until one branch comes through. In an
 * instantiated module it asks for next values of that module's variables, whatever stands for them
 * (Specifying Systems, 17.8): these have slots behind those of the specification's own.
 */
import type { Expr } from '../names/Ir.ts'
import { conjunct } from './Action.ts'
import type { Place } from './Context.ts'
import { value } from './Expression.ts'
import { createBlock } from './Scope.ts'
import { allUnassigned } from './Status.ts'
import { plainTarget } from './Target.ts'

/** The slot of a variable of an instantiated module. */
export const slotOf = (variable: number, { context }: Place): number =>
  context.specification.variables.length + variable

/** What stands for a variable, unless an ENABLED has given the variable itself a value. */
export const mappedVariable = (
  { variable, body }: Expr & { kind: 'Mapped' },
  place: Place,
): string => `(${place.scope.state}[${slotOf(variable, place)}]??${value(body, place)})`

export const enabled = ({ body, mapped }: Expr & { kind: 'Enabled' }, place: Place): string => {
  const { context } = place
  const width = slotOf(Math.max(-1, ...mapped) + 1, place)
  // Embedded, not declared: the code of a LET around it must see them.
  const slots = context.embed(Array.from({ length: width }))
  const isDone = `${context.embed({ isDone: false })}.isDone`
  const block = createBlock()
  const code = conjunct(body, {
    place: { context, block, scope: { ...place.scope, next: slots, mode: 'next', mapped } },
    target: { ...plainTarget(slots, place.scope.state), isDone },
    status: allUnassigned(width),
    then: () => `${isDone}=true;`,
    path: undefined,
    isSplit: false,
    top: block,
    recursions: new Map(),
  })
  return `(()=>{${slots}.fill(undefined);${isDone}=false;${block.declarations.join('')}${code}return ${isDone}})()`
}
