/** Returns true for the server variables that reports show even when they have not changed. */
export const isAlwaysShown = (variable: string): boolean =>
  ['currentTerm', 'votedFor', 'role', 'log', 'commitIndex'].includes(variable)
