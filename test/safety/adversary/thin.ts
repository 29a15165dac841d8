/** Removes information from a trace at random. The result still describes the run truthfully. */
import type { Completeness, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { createDice, type Dice } from './Dice.ts'
import type { AdversaryTrace } from './runAdversary.ts'

/** A path into a line. All elements of a list share one path. */
interface FieldPath {
  readonly droppedEverywhere: boolean
  readonly children: Map<string, FieldPath>
}

/** The fields that the format requires: a line's `server`, an applied entry's `index`, and the whole of some objects. */
const isRequired = (parent: string, key: string): boolean =>
  key === 'server' ||
  (parent === 'applied' && key === 'index') ||
  ['logTail', 'succeeded', 'served', 'writes'].includes(parent)

/** The format allows arguments only with an action, earlier digests only with a digest, and `executed` only with lastApplied. */
const lacksCompanion = (key: string, kept: object): boolean =>
  (key === 'args' && !('action' in kept)) ||
  (key === 'earlierDigests' && !('digest' in kept)) ||
  (key === 'executed' && !('state' in kept && 'lastApplied' in Object(kept.state)))

const isJoint = (value: object): boolean =>
  'newVoters' in value && Array.isArray(value.newVoters) && value.newVoters.length > 0

/** Drops each path from all lines with one probability, and each remaining field with another. */
const dropFields = (
  dice: Dice,
  lines: readonly TraceLine[],
  everywhere: number,
  perLine: number,
): readonly TraceLine[] => {
  const visit = (value: unknown, name: string, path: FieldPath): unknown => {
    if (typeof value !== 'object' || value === null) return value
    if (Array.isArray(value)) return value.map((item) => visit(item, name, path))
    const kept: Record<string, unknown> = {}
    for (const key of Object.keys(value)) {
      let child = path.children.get(key)
      if (child === undefined) {
        child = { droppedEverywhere: dice.chance(everywhere), children: new Map() }
        path.children.set(key, child)
      }
      const dropped = child.droppedEverywhere || dice.chance(perLine) || lacksCompanion(key, kept)
      if (!dropped || isRequired(name, key)) kept[key] = visit(Reflect.get(value, key), key, child)
    }
    // Voters without newVoters would say that a joint configuration is not joint.
    if (isJoint(value) && !('newVoters' in kept)) delete kept['voters']
    return kept
  }
  return visit(lines, '', { droppedEverywhere: false, children: new Map() }) as TraceLine[]
}

/** Drops the scalar variables that have the same value as on the server's previous line. */
const dropUnchanged = (lines: readonly TraceLine[]): readonly TraceLine[] => {
  const latest = new Map<string, Readonly<Record<string, unknown>>>()
  return lines.map((line) => {
    const before = latest.get(line.server)
    latest.set(line.server, { ...line.state })
    const changed = Object.entries(line.state ?? {}).filter(
      ([key, value]) => typeof value === 'object' || before?.[key] !== value,
    )
    return { ...line, state: Object.fromEntries(changed) }
  })
}

/** Moves the results of each step to a line of their own, before or after the line of the step. */
const separateResults = (dice: Dice, lines: readonly TraceLine[]): readonly TraceLine[] =>
  lines.flatMap(({ results, applied, ...step }) => {
    if ((results ?? applied) === undefined) return [step]
    const own = { server: step.server, ...(results && { results }), ...(applied && { applied }) }
    if (step.action !== 'ClientRequest') return dice.chance(0.5) ? [own, step] : [step, own]
    // A result cannot precede the request that it responds to, and an arrival cannot follow it.
    const { arrived, ...outcomes } = results ?? {}
    if (arrived === undefined) return [step, own]
    return [{ server: step.server, results: { arrived } }, step, { ...own, results: outcomes }]
  })

/** Splits a trace into a log per server, optionally cuts each log, and interleaves the logs. */
const splitByServer = (dice: Dice, { header, lines }: AdversaryTrace, cut: boolean) => {
  const logs = header.servers.map((id) => {
    const own = lines.filter(({ server }) => server === id)
    return cut ? own.slice(0, dice.below(own.length + 1)) : own
  })
  const burst = dice.pick([1, 10, lines.length])
  const merged: TraceLine[] = []
  while (logs.some((log) => log.length > 0))
    merged.push(...(dice.among(logs)?.splice(0, 1 + dice.below(burst)) ?? []))
  return merged
}

/** Returns a thinned copy of a full trace, without the declarations that are no longer true. `cut` is true if servers' logs may end before the run does. */
export const thin = (
  full: AdversaryTrace,
  seed: number,
): AdversaryTrace & { readonly cut: boolean } => {
  const dice = createDice(seed)
  const everywhere = dice.pick([0, 0.05, 0.15, 0.4])
  const perLine = dice.pick([0, 0, 0, 0.03, 0.15, 0.5])
  const lossRate = dice.pick([0, 0, 0, 0, 0.05, 0.4])
  const split = dice.chance(0.4)
  const cut = split && dice.chance(0.6)
  const ordered = split ? splitByServer(dice, full, cut) : full.lines
  const changes = dice.chance(0.2) ? dropUnchanged(ordered) : ordered
  const source = dice.chance(0.3) ? separateResults(dice, changes) : changes
  const remaining = source.filter(() => !dice.chance(lossRate))
  // A line with nothing but results would say that no step took place.
  const lines = dropFields(dice, remaining, everywhere, perLine).map((line, k) =>
    (line.results ?? line.applied) && remaining[k]?.state ? { state: {}, ...line } : line,
  )
  const keepsMessages = lines.every((line, k) => 'message' in line || !remaining[k]?.message)
  const holds: Record<Completeness, boolean> = {
    changes: perLine === 0 && lossRate === 0,
    steps: !cut && lossRate === 0,
    received: keepsMessages && lossRate === 0,
    arrivals:
      lossRate === 0 &&
      lines.every((line, k) => line.results?.arrived ?? !remaining[k]?.results?.arrived),
    outcomes: false,
  }
  // A declaration that is still true is optional, so it is sometimes dropped too. The
  // exception is on-apply, without which ChangeAfterOwnCommit applies.
  const { membership, complete = [], ...rest } = full.header
  const header = {
    ...rest,
    complete: complete.filter((name) => holds[name] && dice.chance(0.8)),
    order: split ? 'per-server' : dice.pick(['real-time', 'real-time', 'causal'] as const),
    ...(membership !== undefined &&
      (dice.chance(0.7) || membership === 'on-apply') && { membership }),
    ...(lossRate > 0 && { mayLoseLines: true }),
  } as const
  return { header, lines, cut }
}
