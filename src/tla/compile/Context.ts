/** The code generation context, and the linker that turns generated JavaScript into functions. */
import type { Binder, OperatorDefinition, Expr, Specification } from '../names/Ir.ts'
import type { Span } from '../syntax/Span.ts'
import type { Value } from '../values/Value.ts'
import { createMayBranch, createStrictness } from './Analysis.ts'
import type { Strictness } from './Analysis.ts'
import type { Base } from './Base.ts'
import type { Block, Scope } from './Scope.ts'
import { createFreeBinders } from './Walk.ts'

/** A constant that generated code reads from a table instead of containing it as source text. */
export type Embedded = Value | object

/**
 * A variant of code generation. The `plain` flavor only evaluates expressions, while the
 * `recording` flavor also reports every read of the state (see ../memo). Each definition is
 * compiled once per flavor.
 */
export interface Flavor {
  /** Returns replacement code for `expr`, or undefined to compile it normally. */
  intercept: (expr: Expr, place: CodePlace) => string | undefined
  /**
   * Runs before a call to `definition` is generated. Throws if this variant of code generation
   * cannot support the call.
   */
  checkCall: (definition: OperatorDefinition, place: CodePlace) => void
}

export const plain: Flavor = {
  intercept: () => undefined,
  checkCall: () => undefined,
}

/** The analyses and code generation services that one linker provides. */
export interface CodegenContext {
  readonly specification: Specification
  readonly base: Base
  readonly flavor: Flavor
  readonly freeBinders: (expr: Expr) => ReadonlySet<Binder>
  readonly mayBranch: (expr: Expr) => boolean
  readonly strictness: Strictness
  /** The values of the declared CONSTANTS, in declaration order. */
  readonly constants: readonly Value[]
  /** Returns a new, unique JavaScript identifier. */
  fresh: (prefix: string) => string
  /** Returns an identifier by which generated code can refer to `value`. */
  embed: (value: Embedded) => string
  /** Returns the index of `span` in the span table, as JavaScript, for locating runtime errors. */
  at: (span: Span) => string
  /** Returns the name of the definition's function `(state, next, ...args)`, compiled on demand. */
  definition: (definition: OperatorDefinition) => string
  /** Returns code that evaluates the constant expression `js` on first use and caches the value. */
  once: (js: string) => string
}

/** A point in the generated code, with the names in scope and the block for new declarations. */
export interface CodePlace {
  readonly context: CodegenContext
  readonly scope: Scope
  readonly block: Block
}

export interface Linker {
  readonly context: CodegenContext
  /**
   * Evaluates the JavaScript expression that `make` returns, together with the definitions and
   * constants that it uses, and returns the result. If `make` throws, any definitions that it
   * compiled are discarded.
   */
  link: (make: (context: CodegenContext) => string) => unknown
}

/** Compiles a definition to the source code of a JavaScript arrow function. */
export type CompileDefinition = (definition: OperatorDefinition, context: CodegenContext) => string

interface Unit {
  readonly lines: string[]
  readonly uses: Set<string>
}

const header = (unit: Unit, embedded: ReadonlyMap<string, number>): string =>
  [...unit.uses].map((name) => `const ${name}=E[${String(embedded.get(name))}];`).join('')

/** Creates the table of embedded constants, which gives each constant a generated identifier. */
const createEmbedding = (): {
  readonly objects: Embedded[]
  readonly positions: Map<string, number>
  name: (value: Embedded) => string
} => {
  const objects: Embedded[] = []
  const names = new Map<Embedded, string>()
  const positions = new Map<string, number>()
  return {
    objects,
    positions,
    name: (value) => {
      const found = names.get(value)
      if (found !== undefined) return found
      const name = `e${String(objects.length)}`
      positions.set(name, objects.length)
      objects.push(value)
      names.set(value, name)
      return name
    },
  }
}

export interface Shared {
  readonly specification: Specification
  readonly base: Base
  readonly constants: readonly Value[]
  /** The runtime library, keyed by the names that generated code uses. */
  readonly library: Readonly<Record<string, unknown>>
  readonly compileDefinition: CompileDefinition
}

/** Creates a linker for one code flavor. Its `link` calls share the compiled definitions. */
export const createLinker = (shared: Shared, flavor: Flavor): Linker => {
  const embedding = createEmbedding()
  const functions: Record<string, unknown> = Object.create(null) as Record<string, unknown>
  const names = new Map<OperatorDefinition, string>()
  const linked = new Set<string>()
  const spanIndex = new Map<Span, number>()
  let counter = 0
  let unit: Unit = { lines: [], uses: new Set() }
  const usesFunction = new Set<string>()

  const fresh = (prefix: string): string => `${prefix}${String(counter++)}`
  const context: CodegenContext = {
    specification: shared.specification,
    base: shared.base,
    flavor,
    constants: shared.constants,
    freeBinders: createFreeBinders(),
    mayBranch: createMayBranch(),
    strictness: createStrictness(),
    fresh,
    embed: (value) => {
      const name = embedding.name(value)
      unit.uses.add(name)
      return name
    },
    at: (span) => {
      let index = spanIndex.get(span)
      if (index === undefined) {
        index = shared.base.spans.push(span) - 1
        spanIndex.set(span, index)
      }
      return String(index)
    },
    definition: (definition) => {
      const found = names.get(definition)
      if (found !== undefined) {
        if (linked.has(found)) usesFunction.add(found)
        return found
      }
      const name = fresh('f')
      names.set(definition, name)
      unit.lines.push(
        `const ${name}=${shared.compileDefinition(definition, context)};F.${name}=${name};`,
      )
      return name
    },
    once: (js) => {
      const cell = fresh('o')
      unit.lines.push(`let ${cell};`)
      return `(${cell}===undefined?${cell}=pin(${js}):${cell})`
    },
  }
  const reset = (): void => {
    unit = { lines: [], uses: new Set() }
    usesFunction.clear()
  }
  const compiled = (make: (context: CodegenContext) => string): string => {
    try {
      return make(context)
    } catch (error) {
      for (const [definition, name] of names) if (!linked.has(name)) names.delete(definition)
      reset()
      throw error
    }
  }
  const link = (make: (context: CodegenContext) => string): unknown => {
    const js = compiled(make)
    const imports = [...usesFunction].map((name) => `const ${name}=F.${name};`).join('')
    const source = `'use strict';${header(unit, embedding.positions)}${imports}${unit.lines.join('\n')}\nreturn ${js}`
    for (const name of names.values()) linked.add(name)
    reset()
    // The compiler's output is JavaScript source, and `Function` loads it in both Node and browsers.
    // The library is passed as parameters, because an unused parameter takes no time to compile.
    const build = new Function('E', 'F', ...Object.keys(shared.library), source) as (
      embedded: readonly Embedded[],
      functions: Record<string, unknown>,
      ...library: readonly unknown[]
    ) => unknown
    return build(embedding.objects, functions, ...Object.values(shared.library))
  }
  return { context, link }
}
