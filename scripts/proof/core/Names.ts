/**
 * Chooses Lean names. The translator's own variables end with an apostrophe, so they never clash
 * with a name from TypeScript.
 */
import { demand } from './Rejection.ts'

/** Words that need quoting in Lean. Unquoted, a variable named `sorry` would stand for any term. */
const KEYWORDS = new Set(
  `_ Prop Sort Type abbrev at attribute axiom by calc class def deriving do else end example exists
  export extends for forall from fun have if import in inductive infix instance let local macro match
  matches meta mut mutual namespace nofun nomatch notation opaque open partial postfix prefix private
  protected public repeat return scoped section show sorry structure suffices syntax then theorem to
  universe unless unsafe until using variable where while with`.split(/\s+/),
)

/** The structure for the type `Label`. In Lean, `Label` itself has a constructor for each rule. */
export const LABEL = 'PlainLabel'

/** The names that the generated code uses for its own purposes. */
const RESERVED = new Set(
  `Bool Core Empty Inhabited Int Js List Option ${LABEL} String Unit _root_ decide loop max min none
  runLabel some`.split(/\s+/),
)

/** The start of the name of each structure whose type has no name in TypeScript. */
export const ANONYMOUS_PREFIX = 'Has_'

/** Returns true if Lean's library could have a type, a module or an instance with this name. */
export const mayBeNamespace = (name: string): boolean => /^(inst)?[A-Z][^_]*$/.test(name)

const quoted = (name: string): string => {
  demand(/^[A-Za-z_]\w*$/.test(name), `expected only letters, digits and _ in the name ${name}`)
  return KEYWORDS.has(name) ? `«${name}»` : name
}

/** Returns the Lean name of a field. */
export const fieldName = (name: string): string => {
  demand(!(name in Object.prototype), `every object inherits the field ${name}`)
  return quoted(name)
}

/** Returns the Lean name of a variable, a constant or a type. */
export const declaredName = (name: string): string => {
  demand(
    !RESERVED.has(name) && !name.startsWith(ANONYMOUS_PREFIX),
    `the name ${name} would hide another name in Lean`,
  )
  return quoted(name)
}
