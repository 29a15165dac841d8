/** Formats the result of `check --model`, which validates a trace against any TLA+ model. */
import { match } from 'ts-pattern'
import type { StepFailure } from '../tla/Embedding.ts'
import { showFalseConjunct } from './FalseConjunct.ts'
import { count, plural } from './Format.ts'

/**
 * The result of `check --model` for one trace, as printed by `--json`. Line numbers are 1-based.
 */
export type ModelTraceResult = { readonly file: string; readonly module: string } & (
  | { readonly verdict: 'conforms'; readonly events: number }
  | { readonly verdict: 'inconclusive'; readonly line: number; readonly states: number }
  | {
      readonly verdict: 'deviates'
      readonly line: number
      readonly step: string
      readonly departure: StepFailure
    }
)

const showStepFailure = (step: string, departure: StepFailure): readonly string[] =>
  match(departure)
    .with({ kind: 'disabled' }, ({ conjunct }) => [
      `${step} is not enabled:`,
      ...(conjunct ? showFalseConjunct(conjunct) : []),
    ])
    .with({ kind: 'no step of Next' }, () => [`${step} is not allowed by the next-state relation`])
    .with({ kind: 'violated' }, ({ property }) => [`${step} violates ${property}`])
    .with({ kind: 'different' }, ({ variables }) => [
      `${step} does not produce the logged state:`,
      ...variables.map(
        ({ name, logged, expected }) => `  ${name}: logged ${logged}, expected ${expected}`,
      ),
    ])
    .exhaustive()

/** Formats the verdict and, for a deviation, the reason why the model does not allow the step. */
export const showModelTraceResult = (result: ModelTraceResult): readonly string[] =>
  match(result)
    .with({ verdict: 'conforms' }, ({ file, module, events }) => [
      `${file}: conforms to ${module}, ${plural(events, 'event')}`,
    ])
    .with({ verdict: 'inconclusive' }, ({ file, line, states }) => [
      `${file}:${line}: inconclusive: ${count(states)} states match this line; log more variables, or raise --states`,
    ])
    .with({ verdict: 'deviates' }, ({ file, module, line, step, departure }) => [
      `${file}:${line}: deviates from ${module}`,
      ...showStepFailure(step, departure).map((text) => `  ${text}`),
    ])
    .exhaustive()
