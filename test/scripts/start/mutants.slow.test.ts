/** Tests that a default `npm start` detects every mutant of the core's rules, and blames its rule. */
import test from 'ava'
import { mutants } from '../../../scripts/mutants/mutants.ts'
import { vectorMutants } from '../../../scripts/mutants/vectorMutants.ts'
import { DEFAULT_MODELS, DEFAULT_RUNS } from '../../../scripts/start.ts'
import { replayVectors } from '../../../scripts/start/Vectors.ts'
import { published, type Vector } from '../../../scripts/vectors/Published.ts'
import { agrees, serializeOutcome } from '../../../scripts/vectors/Serialize.ts'
import { coreWith, stepOf } from '../../../scripts/vectors/Step.ts'
import { caseOf } from '../../../scripts/vectors/Vector.ts'
import type { Rules } from '../../../src/raft/Actions.ts'
import { killByConform, makeModels } from '../../mutants/Kill.ts'
import { baseModels, randomModels } from '../../spec/loadModel.ts'

const vectors = published()
const models = makeModels(undefined, DEFAULT_RUNS)
const defaults = [...baseModels(), ...randomModels()].filter(({ name }) =>
  DEFAULT_MODELS.includes(name),
)

const testCases = vectors.map((vector) => ({ vector, ...caseOf(vector) }))

/** Returns the vectors whose outcome the rules change. Trying them first only saves time. */
const affectedBy = (rules: Rules): readonly Vector[] =>
  testCases
    .filter(({ vector, setting, before, input }) => {
      try {
        const outcome = serializeOutcome(setting, stepOf(coreWith(rules), setting, before, input))
        return !agrees(vector.expect, outcome)
      } catch {
        return true
      }
    })
    .map(({ vector }) => vector)

for (const mutant of [...mutants, ...vectorMutants])
  test.serial(`the default run detects ${mutant.name}`, async (t) => {
    const { replaces } = mutant
    const [found] = replayVectors([...affectedBy(replaces), ...vectors], replaces)
    const blamed =
      found?.mismatch.action?.action ??
      (await killByConform(models, mutant, replaces, defaults)).detail
    t.regex(blamed, new RegExp(`\\b(${Object.keys(replaces).join('|')})$`))
  })
