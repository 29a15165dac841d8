import { type ExplainedConjunct, showSpan } from '../tla/Embedding.ts'

/**
 * Formats a false conjunct: its location and source text, then one line per subexpression value.
 */
export const showFalseConjunct = ({
  text,
  span,
  values,
  error,
}: ExplainedConjunct): readonly string[] => [
  `${showSpan(span)}: ${text}`,
  error === undefined ? '  is false, where' : `  cannot be evaluated: ${error}`,
  ...values.map(({ text: name, shown }) => `    ${name} = ${shown}`),
]
