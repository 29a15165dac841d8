/**
 * Compiles `ENABLED A`, which runs action A on a scratch array of slots until one branch succeeds.
 *
 * Inside an instantiated module, ENABLED quantifies over the next values of that module's own
 * variables, whatever expressions are substituted for them (Specifying Systems, §17.8). Those
 * variables get extra slots after the specification's variables.
 */
import type { Expr } from '../names/Ir.ts'
import { conjunct } from './Action.ts'
import type { CodePlace } from './Context.ts'
import { value } from './Expression.ts'
import { createBlock } from './Scope.ts'
import { allUnassigned } from './AssignmentStatus.ts'
import { plainTarget } from './Target.ts'

/** Returns the slot index for a variable of an instantiated module. */
export const slotOf = (variable: number, { context }: CodePlace): number =>
  context.specification.variables.length + variable

/**
 * Returns code that reads a variable of an instantiated module. The code yields the variable's slot
 * if an enclosing ENABLED has assigned it, and the substituted expression otherwise.
 */
export const mappedVariable = (
  { variable, body }: Expr & { kind: 'Mapped' },
  place: CodePlace,
): string => `(${place.scope.state}[${slotOf(variable, place)}]??${value(body, place)})`

/** Returns a JavaScript expression that is true if the action has at least one successor. */
export const enabled = ({ body, mapped }: Expr & { kind: 'Enabled' }, place: CodePlace): string => {
  const { context } = place
  const width = slotOf(Math.max(-1, ...mapped) + 1, place)
  // The array of next-state values lives outside the generated function, so that the code of an
  // enclosing LET can read it too.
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
