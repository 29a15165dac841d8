/** How often each verdict was given on each kind of subject: a judge that knows one verdict judges nothing. */
import type { Judgement } from './Task.ts'

export interface Tally {
  readonly kind: string
  readonly accepted: number
  readonly refused: number
}

const accepting = ['conforms', 'holds']

/** The judgements on which both judges agree, by kind, in the order in which the kinds occur. */
export const tally = (judgements: readonly Judgement[]): readonly Tally[] => {
  const agreed = judgements.filter(({ agrees }) => agrees)
  const kinds = new Set(judgements.flatMap(({ kinds = [] }) => kinds))
  return Array.from(kinds, (kind) => {
    const answers = agreed.filter(({ kinds = [] }) => kinds.includes(kind))
    const accepted = answers.filter(({ answer }) => accepting.includes(answer)).length
    return { kind, accepted, refused: answers.length - accepted }
  })
}

export const knowsBothVerdicts = ({ accepted, refused }: Tally): boolean =>
  accepted > 0 && refused > 0
