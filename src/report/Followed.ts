/** What a person sees of a log that was held to a specification of their own. */
import { match } from 'ts-pattern'
import type { Departure } from '../tla/Embedding.ts'
import { showFalseConjunct } from './FalseConjunct.ts'
import { count, plural } from './Figures.ts'

/** Also the form of `--json`. Lines count from 1. */
export type Followed = { readonly file: string; readonly module: string } & (
  | { readonly verdict: 'conforms'; readonly events: number }
  | { readonly verdict: 'undecided'; readonly line: number; readonly states: number }
  | {
      readonly verdict: 'diverges'
      readonly line: number
      readonly step: string
      readonly departure: Departure
    }
)

const showDeparture = (step: string, departure: Departure): readonly string[] =>
  match(departure)
    .with({ kind: 'disabled' }, ({ conjunct }) => [
      `${step} is not enabled:`,
      ...(conjunct ? showFalseConjunct(conjunct) : []),
    ])
    .with({ kind: 'no step of Next' }, () => [`${step} is no step of the next-state relation`])
    .with({ kind: 'violated' }, ({ property }) => [`${step} violates ${property}`])
    .with({ kind: 'different' }, ({ variables }) => [
      `${step} does not lead to what the line shows:`,
      ...variables.map(
        ({ name, logged, expected }) => `  ${name}: logged ${logged}, expected ${expected}`,
      ),
    ])
    .exhaustive()

export const showFollowed = (followed: Followed): readonly string[] =>
  match(followed)
    .with({ verdict: 'conforms' }, ({ file, module, events }) => [
      `${file}: conforms to ${module}, ${plural(events, 'event')}`,
    ])
    .with({ verdict: 'undecided' }, ({ file, line, states }) => [
      `${file}:${line}: undecided: ${count(states)} states fit; log more, or raise --states`,
    ])
    .with({ verdict: 'diverges' }, ({ file, module, line, step, departure }) => [
      `${file}:${line}: diverges from ${module}`,
      ...showDeparture(step, departure).map((text) => `  ${text}`),
    ])
    .exhaustive()
