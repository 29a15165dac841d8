/** Which options meet in which models. */
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { type BoundName, boundNames, isPossible } from '../../src/mapping/Correspondence.ts'
import { type ActionName, actions } from '../../src/raft/Actions.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { parseConfig } from '../../src/tla/Embedding.ts'
import { OPTIONS, type OptionName } from '../../src/trace/RaftTrace.ts'
import { configText } from './loadModel.ts'

const listed = JSON.parse(
  readFileSync(
    fileURLToPath(new URL('../../../spec/models/expected.json', import.meta.url)),
    'utf8',
  ),
) as Readonly<Record<string, { spec: string; leavesOut: Readonly<Record<string, string>> }>>

/** What a model OPTIONS on: the strings in its constant Options. */
export const switchedOn = (model: string): readonly OptionName[] => {
  const { assignments } = parseConfig({ file: `${model}.cfg`, text: configText(model) })
  const named = assignments
    .filter(({ name }) => name.text === 'Options')
    .flatMap(({ value }) => (value.kind === 'Set' ? value.items : []))
    .flatMap((item) => (item.kind === 'String' ? [item.value] : []))
  return OPTIONS.filter((name) => named.includes(name))
}

const ownActions = (name: OptionName): readonly BoundName[] =>
  (Object.keys(actions) as readonly ActionName[]).filter((action) => {
    const { under } = actions[action]
    return under?.length === 1 && under[0] === name
  })

/** Those that allow no action by themselves, but change what others do. */
export const quiet = OPTIONS.filter((name) => ownActions(name).length === 0)

/** The models in which each quiet one is shown to change something: `pairs.slow.test.ts`. */
export const witnesses = Object.keys(listed).filter(
  (model) => model.startsWith('Together') || /^(ConfigurationAppliedLate|JointReads)$/.test(model),
)

/** What takes effect in a model: `conform` refuses one whose actions do not occur as it says. */
const effective = (model: string): readonly OptionName[] => {
  const on = switchedOn(model)
  const left = listed[model]?.leavesOut ?? {}
  const occurring = boundNames.filter(
    (name) => !(name in left) && isPossible(name, optionsNamed(on)),
  )
  return on.filter((name) =>
    quiet.includes(name)
      ? witnesses.includes(model)
      : ownActions(name).some((action) => occurring.includes(action)),
  )
}

/** Each two, with the models in which both take effect. */
export const pairs = (): readonly (readonly [OptionName, OptionName, readonly string[]])[] => {
  const models = Object.keys(listed)
    .filter((model) => listed[model]?.spec === 'MCRaft.tla')
    .map((model) => ({ model, on: effective(model) }))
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
