import type { Scenario } from '../../../test/integrations/recorders/suites/RecorderSuite.ts'

/** Returns scenarios in which a server forgets persistent state. A recorder must not hide that. */
export const forgetting = (
  args: (what: 'vote' | 'entry') => readonly string[],
): Readonly<Record<string, Scenario>> => ({
  'forgotten-vote': { args: args('vote'), violates: 'VoteRetention' },
  'forgotten-entry': { args: args('entry'), violates: 'AcknowledgedEntriesKept' },
})
