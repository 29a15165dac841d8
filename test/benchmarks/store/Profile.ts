/** Breaks down a server's CPU time by component, using a profile from `node --cpu-prof`. */
import { readFileSync } from 'node:fs'
import type { Profiler } from 'node:inspector'
import { percent } from '../../../src/report/Format.ts'

/**
 * Maps components to stack frame patterns. An unmatched frame belongs to its caller's component.
 */
const COMPONENTS = Object.entries({
  'Raft core': /src\/raft\//,
  'state machine': /Store\.js/,
  journal: /node\/Journal/,
  'peer transport': /Tcp\.js/,
  'host and runtime': /src\/(host|node)\//,
  HTTP: /Api\.js|node:_http/,
  'garbage collection': /^\(garbage/,
})

/** Formats each component's share of the main thread's non-idle time, largest first. */
export const summarizeProfile = (file: string): string => {
  const { nodes } = JSON.parse(readFileSync(file, 'utf8')) as Profiler.Profile
  const callers = new Map<number, string>()
  const hits = new Map<string, number>()
  // The profile lists each caller before its callees.
  for (const { id, callFrame, children = [], hitCount = 0 } of nodes) {
    if (callFrame.functionName === '(idle)') continue
    const match = COMPONENTS.find(([, pattern]) =>
      pattern.test(callFrame.functionName + callFrame.url),
    )
    const component = match?.[0] ?? callers.get(id) ?? 'other Node.js code'
    for (const child of children) callers.set(child, component)
    hits.set(component, (hits.get(component) ?? 0) + hitCount)
  }
  const all = [...hits.values()].reduce((sum, n) => sum + n)
  return [...hits]
    .sort(([, a], [, b]) => b - a)
    .map(([component, n]) => `${component} ${percent(n, all)}`)
    .join(', ')
}
