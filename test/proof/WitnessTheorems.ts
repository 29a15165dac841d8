/**
 * Shows that the safety theorems are not vacuous. The model checker runs the scripts in
 * `Witness.ts`, and Lean proves that the translated specification allows each of their steps.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Lake, PROOF_DIRECTORY } from '../../scripts/proof/Lean.ts'
import type { ModuleSignature } from '../../scripts/proof/Signatures.ts'
import { type ModuleSource, translateSpecification } from '../../scripts/proof/Translation.ts'
import { printLine } from '../../scripts/running/CommandLine.ts'
import type { Expr } from '../../src/tla/Embedding.ts'
import type { CompiledSpec, State, Value } from '../../src/tla/Tla.ts'
import type { StatePair } from './Corrupt.ts'
import { fieldOf, leanValue } from './leanValue.ts'
import { compileModel, stepsOf } from './Samples.ts'
import { raft, rules, sourceOf, type Subject } from './Subjects.ts'
import {
  PRINCIPLES_WITNESSES,
  RAFT_WITNESSES,
  RULES_WITNESS,
  type ScriptedBehavior,
} from './Witness.ts'

/** A specification `spec == init /\ [][next]_vars`, and its witnesses. */
interface WitnessedSpec {
  readonly subject: Subject
  readonly spec: string
  readonly init: string
  readonly next: string
  /** The disjunction whose actions must all be taken. Without one, every variable must change. */
  readonly actions?: string
  readonly witnesses: readonly ScriptedBehavior[]
}

export const witnessedSpecs = (): readonly WitnessedSpec[] => [
  { subject: rules(), spec: 'AnySpec', init: 'Init', next: 'AnyStep', witnesses: [RULES_WITNESS] },
  {
    subject: raft(),
    spec: 'SafetySpec',
    init: 'SafetyInit',
    next: 'SafetyNext',
    actions: 'Next',
    witnesses: RAFT_WITNESSES,
  },
  {
    subject: raft(),
    spec: 'PrinciplesSpec',
    init: 'PrinciplesInit',
    next: 'PrinciplesNext',
    actions: 'Deviate',
    witnesses: PRINCIPLES_WITNESSES,
  },
]

type Call = Extract<Expr, { kind: 'Apply' }>
type Argument = Call['args'][number]

const bodyOf = (model: CompiledSpec, name: string): Expr =>
  model.specification.definitions.get(name)?.body as Expr

/** Returns the calls of actions in a formula. In a conjunction, the action comes first. */
const callsIn = (node: Expr): readonly Call[] => {
  if (node.kind === 'Or') return node.items.flatMap(callsIn)
  if (node.kind === 'And') return callsIn(node.items[0] as Expr)
  if (node.kind === 'Exists') return callsIn(node.body)
  if (node.kind !== 'Apply')
    throw new Error(`${node.span.file}:${node.span.line}: expected the call of a named action`)
  return node.args.length === 0 ? callsIn(node.definition.body) : [node]
}

/** Returns the part of `actual` that corresponds to the variable `name` in `pattern`. */
const argumentFor = (name: string, pattern: Argument, actual?: Argument): Argument | undefined => {
  if (pattern.kind === 'Local' && pattern.binder.name === name) return actual
  if (pattern.kind !== 'Apply' || actual?.kind !== 'Apply') return undefined
  return pattern.args.map((arg, k) => argumentFor(name, arg, actual.args[k])).find(Boolean)
}

/**
 * Returns a proof of `next` that selects the disjunct and the arguments of `call`, to avoid a
 * search. It leaves the goal `?taken` for the action, and `?_` for each other condition.
 */
const selectAction = (
  next: Expr,
  call: Call,
  termOf: (name: string, arg: Expr) => string,
): string => {
  const isCalled = ({ definition }: Call): boolean => definition === call.definition
  const pattern = callsIn(next).find(isCalled)
  if (pattern === undefined) throw new Error(`${call.definition.name} is not an action`)
  const prove = (node: Expr): string => {
    if (node.kind === 'And')
      return `⟨${node.items.map((item, k) => (k === 0 ? prove(item) : '?_')).join(', ')}⟩`
    if (node.kind === 'Or') {
      const k = node.items.findIndex((item) => callsIn(item).some(isCalled))
      const path = '.inr <| '.repeat(k) + (k < node.items.length - 1 ? '.inl <| ' : '')
      return path + prove(node.items[k] as Expr)
    }
    if (node.kind === 'Exists') {
      const names = node.bounds.flatMap(({ binders }) => binders.map(({ name }) => name))
      const terms = names.map((name) => termOf(name, argumentFor(name, pattern, call) as Expr))
      return `⟨${terms.join(', ?_, ')}, ?_, ${prove(node.body)}⟩`
    }
    return node === pattern ? '?taken' : prove((node as Call).definition.body)
  }
  return prove(next)
}

/** Returns the constants of a model, and a proof that they satisfy the `ASSUME` statements. */
const constantsOf = (model: CompiledSpec, signature: ModuleSignature): readonly string[] => {
  const values = model.evaluate('ConstantValues', [])
  const fields = [
    ...Object.entries(signature.constants).map(
      ([name, type]) => [name, leanValue(fieldOf(values, name) as Value, type)] as const,
    ),
    ...Object.keys(signature.operators).map((name) => [name, `Default.${name}`] as const),
  ]
  return [
    'local instance constants : Constants where',
    ...fields.map(([name, term]) => `  ${name} := ${term}`),
    ...fields.map(([name, term]) => `@[local simp] theorem ${name}_eq : ${name} = ${term} := rfl`),
    ...(model.specification.assumptions.length > 0
      ? ['theorem assumptions : Assumptions := by simp']
      : []),
  ]
}

/** Defines `state0`, `state1` and so on. Equal values share a name, which saves time. */
const statesOf = (model: CompiledSpec, signature: ModuleSignature, states: readonly State[]) => {
  const names = new Map<string, string>()
  const definitions = states.map((state, n) => {
    const fields = model.specification.variables.map(({ name }, k) => {
      const type = signature.variables[name] as string
      const value = `${type} := ${leanValue(state[k] as Value, type, states[0]?.[k])}`
      if (!names.has(value)) names.set(value, `${name}${n}`)
      return names.get(value)
    })
    return `noncomputable abbrev state${n} : State := ⟨${fields.join(', ')}⟩`
  })
  const values = [...names].map(([value, name]) => `@[simp] noncomputable def ${name} : ${value}`)
  return [...values, ...definitions]
}

/** Returns the Lean text for one behavior, the claims that it proves, and all required claims. */
const behaviorOf = (source: ModuleSource, target: WitnessedSpec, witness: ScriptedBehavior) => {
  const { spec, init, next, actions } = target
  const subject = { ...target.subject, witnesses: [witness] }
  const { signature } = subject
  const model = compileModel(sourceOf(source, subject), subject, witness.constants)
  const variables = model.specification.variables.map(({ name }) => name)
  const steps = stepsOf(model, witness)
  const claims = new Map<string, string>()

  const proveStep = ([before, after]: StatePair, n: number): string => {
    const pair = `state${n} state${n + 1}`
    const claim = (name: string, action: string, proof: string) =>
      claims.set(name, `Takes ${spec} fun s s' => ${action} :=\n  form.takes reached${n} ${proof}`)
    const reached = `theorem reached${n + 1} : Reaches ${spec} state${n + 1} :=
  form.extend reached${n}`
    if (actions === undefined) {
      for (const name of variables.filter((_, k) => before[k] !== after[k]))
        claim(name, `s'.${name} ≠ s.${name}`, `step${n} (by simp)`)
      return `theorem step${n} : ${next} ${pair} := by simp\n${reached} step${n}`
    }
    const [call] = callsIn(bodyOf(model, `${witness.name}Step${n}`)) as [Call]
    const { name, params } = call.definition
    const args = params.map((param) => param.name).join(' ')
    const selection = selectAction(bodyOf(model, next), call, (variable, arg) =>
      leanValue(model.evaluate(arg, [], before), signature.parameters[variable] ?? variable),
    )
    claim(name, `∃ ${args}, ${name} s s' ${args}`, `step${n}.1 step${n}.2`)
    return `theorem step${n} : ${next} ${pair} ∧ ∃ ${args}, ${name} ${pair} ${args} := by
  refine ⟨${selection}, ${'_, '.repeat(params.length)}?taken⟩ <;> simp\n${reached} step${n}.1`
  }

  const proofs = steps.map(proveStep)
  const lines = [
    `namespace Witness.${witness.name}\nopen ${signature.namespace}`,
    ...constantsOf(model, signature),
    ...statesOf(model, signature, [steps[0]?.[0] as State, ...steps.map(([, after]) => after)]),
    `theorem form : HasForm ${spec} ${init} ${next} := ⟨_, fun _ => Iff.rfl, by simp⟩`,
    `theorem reached0 : Reaches ${spec} state0 := form.start (by simp)`,
    ...proofs,
    ...[...claims].map(([name, claim]) => `theorem ${name}_witness : ${claim}`),
    `end Witness.${witness.name}\n`,
  ]
  const required =
    actions === undefined
      ? variables
      : callsIn(bodyOf(model, actions)).map(({ definition }) => definition.name)
  return { lines, claims, required }
}

/** Returns the theorems about a specification, and the actions or variables that they miss. */
export const theoremsOf = (source: ModuleSource, target: WitnessedSpec) => {
  const behaviors = target.witnesses.map((witness) => behaviorOf(source, target, witness))
  const required = [...new Set(behaviors.flatMap((each) => each.required))]
  const covered =
    target.actions === undefined ? 'variables change' : `actions of ${target.actions} are taken`
  return {
    lines: behaviors.flatMap(({ lines }) => lines),
    missing: required.filter((name) => !behaviors.some(({ claims }) => claims.has(name))),
    summary: `${target.spec}: ok, all ${required.length} ${covered}`,
  }
}

/** Returns the start of the Lean file, which lets `simp` unfold every translated definition. */
const headerOf = (source: ModuleSource): readonly string[] => {
  const files = [...translateSpecification(source)].filter(([file]) => !file.includes('Conjuncts'))
  const definitions = files.flatMap(([, text]) => {
    const namespace = /^namespace (\w+)/m.exec(text)?.[1] ?? '_root_'
    return [...text.matchAll(/^(?:noncomputable )?def (\S+)/gm)].map(
      ([, name]) => `${namespace}.${name}`,
    )
  })
  return [
    '-- Generated by test/proof/WitnessTheorems.ts. Do not edit.',
    ...files.map(([file]) => `import Generated.${file.replace('.lean', '')}`),
    'import Witness.Behaviors\nimport Witness.Cluster\nopen Tla Classical\nnoncomputable section',
    'set_option linter.all false',
    // Without this option, Lean skips the congruence rules in Evaluation.lean and takes minutes.
    'set_option backward.isDefEq.respectTransparency false',
    'attribute [-simp] except_fun function_fun',
    `attribute [local simp] ${definitions.join(' ')}\n`,
  ]
}

/** Writes and checks `Generated/Witnesses.lean`. Returns true if it holds and misses no action. */
export const witnessesHold = async (source: ModuleSource, lake: Lake): Promise<boolean> => {
  const theorems = witnessedSpecs().map((target) => theoremsOf(source, target))
  const missing = theorems.flatMap((each) => each.missing)
  for (const name of missing)
    printLine(`${name} has no witness. Add a step to test/proof/Witness.ts.`)
  if (missing.length > 0) return false
  const lines = [...headerOf(source), ...theorems.flatMap((each) => each.lines)]
  writeFileSync(join(PROOF_DIRECTORY, 'Generated', 'Witnesses.lean'), lines.join('\n'))
  const { status, output } = await lake(PROOF_DIRECTORY, ['build', '+Generated.Witnesses'])
  printLine(status === 0 ? theorems.map(({ summary }) => summary).join('\n') : output)
  return status === 0
}
