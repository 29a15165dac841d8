/** Plain Raft as the site shows it: the specification on the left, the core on the right. */
import { rights } from 'fp-ts/lib/ReadonlyArray.js'
import { ACTIONS } from '../../src/trace/RaftTrace.ts'
import { extractRegion } from '../pages/Region.ts'

const FENCE = '```'

const pair = (heading: string, tla: string, ts: string): string =>
  [
    `## ${heading}`,
    '<div class="side-by-side">',
    `${FENCE}tla\n${tla.trimEnd()}\n${FENCE}`,
    `${FENCE}ts\n${ts.trimEnd()}\n${FENCE}`,
    '</div>',
  ].join('\n\n')

/** @returns Markdown: each action beside its rule, in the order of the specification, and then both files */
export const sideBySide = (tla: string, ts: string): string => {
  const place = (name: string): number => tla.indexOf(`\n${name}(`)
  const pairs = ACTIONS.toSorted((a, b) => place(a) - place(b)).flatMap((name) => {
    const [action, rule] = rights([
      extractRegion('Raft.tla', tla, name),
      extractRegion('Raft.ts', ts, name),
    ])
    return action === undefined || rule === undefined ? [] : [pair(name, action, rule)]
  })
  return [...pairs, pair('Both files, whole', tla, ts)].join('\n\n')
}
