/** The sections of the extended Raft paper that each TLA+ module formalizes. */
const sections: ReadonlyMap<string, string> = new Map([
  ['Terms', '5.1'],
  ['LeaderElection', '5.2 and 5.4.1'],
  ['LogReplication', '5.3'],
  ['Commitment', '5.3 and 5.4.2'],
  ['Safety', '5.4.3'],
  ['Restart', '5.5'],
  ['Network', '5.5'],
])

/**
 * Given the path of a TLA+ module, returns a citation such as ` (section 5.3 of the paper)` to
 * append to a message. Returns an empty string if no section is listed for the module.
 */
export const sectionOf = (file: string): string => {
  const module = /([^/]+)\.tla$/.exec(file)?.[1] ?? ''
  const section = sections.get(module)
  if (section === undefined) return ''
  return ` (${section.includes(' and ') ? 'sections' : 'section'} ${section} of the paper)`
}
