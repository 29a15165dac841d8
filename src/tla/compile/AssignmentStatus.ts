/**
 * Compile-time knowledge of which variables are assigned at a point in an action. The string has
 * one letter per variable: `y` (yes), `n` (no), or `m` (maybe).
 */
export type AssignmentStatus = string

export const allUnassigned = (variables: number): AssignmentStatus => 'n'.repeat(variables)

export const statusOf = (status: AssignmentStatus, variable: number): 'y' | 'n' | 'm' => {
  const letter = status[variable]
  return letter === 'y' || letter === 'n' ? letter : 'm'
}

export const markAssigned = (status: AssignmentStatus, variable: number): AssignmentStatus =>
  `${status.slice(0, variable)}y${status.slice(variable + 1)}`

/**
 * Merges the assignment statuses of two branches. A variable on which they disagree becomes `m`
 * (maybe assigned).
 */
export const join = (a: AssignmentStatus, b: AssignmentStatus): AssignmentStatus =>
  a === b ? a : Array.from(a, (letter, k) => (letter === b[k] ? letter : 'm')).join('')

/** Marks every unassigned variable as maybe assigned, after code that could assign any of them. */
export const widen = (status: AssignmentStatus): AssignmentStatus => status.replaceAll('n', 'm')

/** Returns true if every variable is certain to be assigned. */
export const isComplete = (status: AssignmentStatus): boolean => !/[nm]/.test(status)

/** Returns true if no variable is known to be unassigned. */
export const maybeComplete = (status: AssignmentStatus): boolean => !status.includes('n')
