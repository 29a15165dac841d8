/** What a server's time went into, by a profile that `node --cpu-prof` wrote. */
import { readFileSync } from 'node:fs'
import type { Profiler } from 'node:inspector'
import { percent } from '../../../src/report/Figures.ts'

/** By function and file. Any other function counts for its caller. */
const PARTS = Object.entries({
  'the core': /src\/raft\//,
  'the state machine': /Store\.js/,
  'the journal': /Journal\.js/,
  'messages to and from peers': /Wire\.js|readline/,
  'the rest of the host': /store\/host\//,
  HTTP: /Api\.js|node:_http/,
  'garbage collection': /^\(garbage/,
})

/** Shares of the time in which the main thread was not idle, the largest first. */
export const sharesIn = (file: string): string => {
  const { nodes } = JSON.parse(readFileSync(file, 'utf8')) as Profiler.Profile
  const callers = new Map<number, string>()
  const hits = new Map<string, number>()
  // A caller comes before those that it calls.
  for (const { id, callFrame, children = [], hitCount = 0 } of nodes) {
    if (callFrame.functionName === '(idle)') continue
    const own = PARTS.find(([, pattern]) => pattern.test(callFrame.functionName + callFrame.url))
    const part = own?.[0] ?? callers.get(id) ?? 'the rest of Node'
    for (const child of children) callers.set(child, part)
    hits.set(part, (hits.get(part) ?? 0) + hitCount)
  }
  const all = [...hits.values()].reduce((sum, n) => sum + n)
  return [...hits]
    .sort(([, a], [, b]) => b - a)
    .map(([part, n]) => `${part} ${percent(n, all)}`)
    .join(', ')
}
