/** Builds a Lean program that evaluates the generated definitions, and the input of that program. */
import { readFileSync } from 'node:fs'
import { RECORDS } from '../../scripts/proof/Signatures.ts'
import { type ModuleSource, translateSpecification } from '../../scripts/proof/Translation.ts'
import { items } from '../../src/tla/Embedding.ts'
import { show, type Specification, type State, type Value } from '../../src/tla/Tla.ts'
import type { Sample } from './Samples.ts'
import { formulasOf, moduleNameOf, type Subject } from './Subjects.ts'

/** Encodes a value as `Executable.lean` expects it. */
const encode = (value: Value): unknown => {
  if (typeof value !== 'object') return value
  if (value.kind === 'String') return value.text
  if (value.kind === 'ModelValue') return null
  if (value.kind === 'Set') return value.items.map(encode)
  if (value.kind === 'Sequence') return items(value).map(encode)
  if (value.kind !== 'Function') throw new Error(`${show(value)} cannot be encoded`)
  const pairs = value.domain.items.map(
    (key, k) => [encode(key), encode(value.values[k] as Value)] as const,
  )
  return pairs.every(([key]) => typeof key === 'string')
    ? Object.fromEntries(pairs as readonly (readonly [string, unknown])[])
    : { '#map': pairs }
}

/** Returns one line of the program's input. Decoding is slow, so unchanged values are not repeated. */
export const inputOf = ({ model, step: [before, after] }: Sample): string => {
  const record = (state: State, known: State): unknown =>
    Object.fromEntries(
      model.specification.variables.flatMap(({ name }, k) =>
        state[k] === known[k] ? [] : [[name, encode(state[k] as Value)]],
      ),
    )
  const constants = encode(model.evaluate('ConstantValues', []))
  return JSON.stringify({ constants, before: record(before, []), changes: record(after, before) })
}

/** Returns a term that builds a structure if each of the given terms has a value. */
const construct = (type: string, fields: readonly string[]): string =>
  fields.reduce((partial, field) => `withField (${partial}) (${field})`, `some @${type}.mk`)

const decoder = (type: string, keys: readonly string[], fixed: readonly string[] = []): string => {
  const fields = keys.map((key) =>
    key.endsWith('?') ? `optionalField json "${key.slice(0, -1)}"` : `field json "${key}"`,
  )
  return `instance : Decode ${type} := ⟨fun json => ${construct(type, [...fields, ...fixed])}⟩`
}

/** Returns the instances that make a record type executable. */
const instancesOf = (type: string): string => {
  const keys = Object.keys(RECORDS[type] ?? {})
  return [
    `instance : Inhabited ${type} := ⟨⟨${keys.map(() => 'default').join(', ')}⟩⟩`,
    `instance : BEq ${type} := ⟨fun a b => ${keys.map((key) => `a.«${key}» == b.«${key}»`).join(' && ')}⟩`,
    decoder(type, keys),
  ].join('\n')
}

/** The arguments of a formula, by its level. */
const ARGUMENTS = ['', 's', "s s'", "fun k => if k == 0 then s else s'"]

/**
 * Returns a program that prints the value of each formula for each line of the file in its argument.
 * The generated definitions lose their header and the word `noncomputable`, and are otherwise unchanged.
 */
export const programOf = (
  source: ModuleSource,
  subject: Subject,
  { definitions, variables }: Specification,
): string => {
  // The program is a single file.
  const { extension: _extension, ...signature } = subject.signature
  const formulas = formulasOf(subject)
  const files = translateSpecification(source, [
    { ...signature, root: moduleNameOf(subject), definitions: formulas },
  ])
  const bodyOf = (name: string): string =>
    (files.get(`${name}.lean`) ?? '')
      .replace(/^[^]*?variable \[Sorts\]/, '')
      .replaceAll('noncomputable def', 'def')
  const calls = formulas.map((name) => `${name} ${ARGUMENTS[definitions.get(name)?.level ?? 0]}`)
  const operators = Object.keys(signature.operators).map((name) => `some Default.${name}`)
  const names = variables.map(({ name }) => name)
  const changes = names.map((name) => `fieldOr json "${name}" s.${name}`)
  return `${readFileSync('test/proof/Executable.lean', 'utf8')}
open Executable
${bodyOf('Records').replace(/^instance : Nonempty (\w+).*/gm, (_, type: string) => instancesOf(type))}
instance : Universe Machine := ⟨∅⟩
${bodyOf(signature.namespace)}
${decoder('State', names)}
def changed (s : State) (json : Lean.Json) : Option State := ${construct('State', changes)}
${decoder('Constants', Object.keys(signature.constants), operators)}
def answers (s s' : State) : List Bool := [${calls.join(', ')}]
end ${signature.namespace}

def main (args : List String) : IO Unit :=
  answerLines args.head! fun json => do
    let constants ← field json "constants"
    let before ← field json "before"
    let after ← ${signature.namespace}.changed before (← field json "changes")
    return @${signature.namespace}.answers constants before after
`
}
