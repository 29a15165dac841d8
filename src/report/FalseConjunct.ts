import { type FalseConjunct, showSpan } from '../tla/Embedding.ts'

/** Where and what, then what its parts are worth, a line each. */
export const showFalseConjunct = ({
  text,
  span,
  values,
  error,
}: FalseConjunct): readonly string[] => [
  `${showSpan(span)}: ${text}`,
  error === undefined ? '  is false, with' : `  cannot be evaluated: ${error}`,
  ...values.map(({ text: name, shown }) => `    ${name} = ${shown}`),
]
