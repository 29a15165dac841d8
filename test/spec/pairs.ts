/** Computes which models cover each pair of options. */
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { type BoundName, boundNames, isPossible } from '../../src/mapping/Correspondence.ts'
import { type ActionName, actions } from '../../src/raft/Actions.ts'
import type { OptionName } from '../../src/raft/Constants.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { parseConfig } from '../../src/tla/Embedding.ts'
import { OPTIONS } from '../../src/trace/RaftTrace.ts'
import { configText } from './loadModel.ts'
import { PACKAGE_ROOT } from '../../src/cli/io/PackagePaths.ts'

const listed = JSON.parse(
  readFileSync(fileURLToPath(new URL('spec/models/expected.json', PACKAGE_ROOT)), 'utf8'),
) as Readonly<Record<string, { spec: string; leavesOut: Readonly<Record<string, string>> }>>

/** Returns the options that a model enables in its Options constant. */
export const enabledOptions = (model: string): readonly OptionName[] => {
  const { assignments } = parseConfig({ file: `${model}.cfg`, text: configText(model) })
  const named = assignments
    .filter(({ name }) => name.text === 'Options')
    .flatMap(({ value }) => (value.kind === 'Set' ? value.items : []))
    .flatMap((item) => (item.kind === 'String' ? [item.value] : []))
  return OPTIONS.filter((name) => named.includes(name))
}

const ownActions = (name: OptionName): readonly BoundName[] =>
  (Object.keys(actions) as readonly ActionName[]).filter((action) => {
    const { requires } = actions[action]
    return requires?.length === 1 && requires[0] === name
  })

/** The options that have no actions of their own and only modify other actions. */
export const modifierOptions = OPTIONS.filter((name) => ownActions(name).length === 0)

/**
 * The models in which `pairs.slow.test.ts` checks that each option with no actions of its own
 * changes the behavior.
 */
export const witnesses = Object.keys(listed).filter(
  (model) => model.startsWith('Together') || /^(ConfigurationAppliedLate|JointReads)$/.test(model),
)

/**
 * Returns the options that take effect in a model, based on the actions that `expected.json` says
 * occur in it. That file is reliable, because `conform` fails if different actions occur.
 */
const effectiveOptions = (model: string): readonly OptionName[] => {
  const on = enabledOptions(model)
  const excluded = listed[model]?.leavesOut ?? {}
  const occurring = boundNames.filter(
    (name) => !(name in excluded) && isPossible(name, optionsNamed(on)),
  )
  return on.filter((name) =>
    modifierOptions.includes(name)
      ? witnesses.includes(model)
      : ownActions(name).some((action) => occurring.includes(action)),
  )
}

/** Returns every pair of options, with the models in which both take effect. */
export const pairs = (): readonly (readonly [OptionName, OptionName, readonly string[]])[] => {
  const models = Object.keys(listed)
    .filter((model) => listed[model]?.spec === 'MCRaft.tla')
    .map((model) => ({ model, on: effectiveOptions(model) }))
  return OPTIONS.flatMap((a, k) =>
    OPTIONS.slice(k + 1).map(
      (b) =>
        [
          a,
          b,
          models.filter(({ on }) => on.includes(a) && on.includes(b)).map(({ model }) => model),
        ] as const,
    ),
  )
}
