import { constantsSection } from '../../src/mapping/ModelConstants.ts'

/**
 * Returns the contents of a .cfg file for a minimal model of basic Raft: two servers and, by
 * default, one term and one entry.
 */
export const smallModel = (
  bounds = 'MaxTerm = 1 MaxLog = 1 MaxMessages = 1 MaxCopies = 1',
  rest = '',
) => `SPECIFICATION Spec
CONSTRAINT Bounded
${constantsSection({ servers: ['s1', 's2'] }, { commands: ['x'] })}
  ${bounds}
  ${rest}
`
