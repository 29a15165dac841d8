/** Where vectors are looked for: what servers meet in seeded walks of small clusters, so all of it can happen. */
import { instancesOf, isPossible } from '../../src/mapping/Correspondence.ts'
import { type ActionName, actions, type Label } from '../../src/raft/Actions.ts'
import { termAt } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { Server } from '../../src/raft/Server.ts'
import { type Rng, diceOf } from '../../src/sim/Dice.ts'
import { ACTIONS, isSend } from '../../src/trace/RaftTrace.ts'
import { agrees, stateShown } from './Shown.ts'
import { core, type Place, placeAfter, type Setting, type Situation, stepOf } from './Step.ts'

const STEPS = 150
const MOST_TERMS = 5
const MOST_ENTRIES = 6

/** What clocks, clients and administrators can ask for. */
const askable = ({ constants, internal }: Setting): readonly ActionName[] =>
  ACTIONS.filter(
    (action) =>
      isPossible(action, constants.options) &&
      !internal.includes(action) &&
      !actions[action].parameters.includes('m'),
  )

const instances = new Map<string, readonly Label[]>()

/** A command is named for the place that it would get: b3 is the second entry, of term 3. */
const inputsOf = (
  { constants: { servers } }: Setting,
  { id, log, currentTerm }: Server,
  action: ActionName,
) => {
  const key = [servers.length, id, log.length, currentTerm, action].join()
  const known =
    instances.get(key) ??
    instancesOf(action, {
      servers,
      commands: [`${(10 + log.length).toString(36)}${currentTerm}`],
      voterSets: [['s1'], ['s1', 's2'], ['s2', 's3'], ['s1', 's2', 's3']].filter((set) =>
        set.every((one) => servers.includes(one)),
      ),
      clientIds: [1, 2],
      sequenceNums: [1, 2],
      maxLog: Math.min(log.length, 2),
    }).filter((label) => 'i' in label && label.i === id)
  instances.set(key, known)
  return known
}

const receiving = (m: Message): Label => ({ action: `Handle${m.type}`, m })

const isTimeout = (action: ActionName): boolean =>
  action === 'Timeout' || action === 'BecomePreCandidate'

/** How readily a server takes an action: crashes must leave time for something to be committed. */
const weightOf = (action: ActionName, leads: boolean): number => {
  if (action === 'Restart' || action === 'QuorumContactLapsed') return 1
  if (action === 'CompleteWrite' || action === 'ApplyEntry') return 20
  if (action === 'TakeSnapshot') return 8
  const isOfElections = isTimeout(action) || /Vote|LeaderContact/.test(action)
  if (isOfElections === leads) return 0
  return isSend(action) ? 100 : leads ? 8 : 30
}

const isLeader = ({ role }: Server): boolean => role._tag === 'Leader'

/** Chooses the inputs of one walk that are no messages. */
const askerOf = (setting: Setting, dice: Rng) => {
  // Each walk does without some of the actions, and gets further with the others.
  const asked = askable(setting).filter(
    (action) =>
      isSend(action) ||
      isTimeout(action) ||
      /LeaderContact|Apply|Snapshot/.test(action) ||
      dice.happens(0.8),
  )
  const [ofLeaders, ofOthers] = [true, false].map((leads) =>
    asked.flatMap((action) => Array<ActionName>(weightOf(action, leads)).fill(action)),
  )
  return (states: readonly Server[], cutOff?: string): Label | undefined => {
    const leader = dice.oneOf(states.filter(isLeader).filter(({ id }) => id !== cutOff))
    const server = leader && dice.happens(0.85) ? leader : dice.oneOf(states)
    const action = dice.oneOf((server?.role._tag === 'Leader' ? ofLeaders : ofOthers) ?? [])
    if (server === undefined || action === undefined) return undefined
    // Terms are few: they are not spent where nothing would come of it.
    const isIdle = isSend(action)
      ? server.id === cutOff
      : isTimeout(action) &&
        (server.id === cutOff ||
          leader !== undefined ||
          states.some(({ id, role }) => id !== cutOff && role._tag !== 'Follower'))
    return isIdle && dice.happens(0.9) ? undefined : dice.oneOf(inputsOf(setting, server, action))
  }
}

interface World {
  /** Who has just written. If it is cut off, the older entry wins, as in Figure 8. */
  readonly writer: string
  readonly places: ReadonlyMap<string, Place>
  /** By their text. */
  readonly sent: ReadonlyMap<string, Message>
}

/** Whether two logs differ where the shorter one ends. */
const conflicts = (a: Server, b: Server): boolean => {
  const index = Math.min(a.log.length, b.log.length)
  const isKnown = [a, b].every(({ snapshot }) => index >= snapshot.lastIncludedIndex)
  return isKnown && termAt(a.log, index) !== termAt(b.log, index)
}

/** Whether a server can take so many more entries and terms. */
const hasRoom = ({ log, currentTerm }: Server, more: number): boolean =>
  log.length + more <= MOST_ENTRIES && currentTerm + more <= MOST_TERMS

const isFork = (writer: Server, all: readonly Server[]): boolean =>
  hasRoom(writer, 2) && all.some((other) => conflicts(writer, other))

/**
 * Yields each state of a server as it is left, with all that was sent until then.
 *
 * @param forks where logs were in conflict, which is rare: half of the walks go on from there
 */
function* walk(
  setting: Setting,
  dice: Rng,
  forks: World[],
): Generator<readonly [Place, World['sent']]> {
  const { servers } = setting.constants
  const ask = askerOf(setting, dice)
  const fork = dice.happens(0.5) ? dice.oneOf(forks) : undefined
  const places = new Map(
    fork?.places ?? servers.map((id) => [id, placeAfter(core, setting, id, [])]),
  )
  const sent = new Map(fork?.sent)
  const underWay: Message[] = []
  const period = 10 + dice.below(30)
  const states = () => [...places.values()].map(({ before }) => before)
  let cutOff = fork && dice.oneOf([fork.writer, fork.writer, ...servers])
  const choose = (): Label | undefined => {
    const m = dice.happens(0.02) ? dice.oneOf([...sent.values()]) : underWay.shift()
    if (m)
      return m.source === cutOff || m.dest === cutOff || dice.happens(0.1)
        ? undefined
        : receiving(m)
    return ask(states(), cutOff)
  }
  for (let steps = 0, tries = 0; steps < STEPS && tries < 10 * STEPS; tries++) {
    const input = choose()
    const place = input && places.get('m' in input ? input.m.dest : input.i)
    if (input === undefined || place === undefined) continue
    const { server, actions: taken, sent: news } = stepOf(core, setting, place.before, input)
    if (taken.length === 0 || !hasRoom(server, 0)) continue
    if (++steps % period === 0)
      cutOff = dice.oneOf([
        undefined,
        ...servers,
        ...states()
          .filter(isLeader)
          .map(({ id }) => id),
      ])
    for (const m of news) sent.set(JSON.stringify(m), m)
    underWay.push(...news)
    if (agrees(server, place.before)) continue
    yield [place, sent]
    places.set(server.id, {
      setting,
      run: [...place.run, input],
      before: server,
      previous: taken.at(-1),
    })
    if (server.log !== place.before.log && isFork(server, states()))
      forks.push({ writer: server.id, places: new Map(places), sent: new Map(sent) })
  }
  for (const place of places.values()) yield [place, sent]
}

const textOf = (setting: Setting, server: Server): string =>
  JSON.stringify(stateShown(setting, server))

/** The run without the inputs that it can do without. */
export const shortRun = (place: Place): readonly Label[] => {
  const { setting, before, previous, run } = place
  for (const k of [...run.keys()].reverse()) {
    const other = placeAfter(core, setting, before.id, run.toSpliced(k, 1))
    if (other.previous === previous && textOf(setting, other.before) === textOf(setting, before))
      return shortRun(other)
  }
  return run
}

const sizeOf = ({ run, before }: Place): number =>
  run.length + 2 * before.log.length + before.currentTerm

/** Each state of so many walks with each input that could come there, the simplest first. */
export const situationsIn = (
  setting: Setting,
  seed: number,
  walks: number,
): readonly Situation[] => {
  const dice = diceOf(seed)
  const forks: World[] = []
  const met = new Map<string, { place: Place; readonly inbox: Map<string, Message> }>()
  for (let k = 0; k < walks; k++)
    for (const [place, sent] of walk(setting, dice, forks)) {
      const key = [place.before.id, place.previous, textOf(setting, place.before)].join()
      const known = met.get(key) ?? { place, inbox: new Map<string, Message>() }
      met.set(key, known)
      if (place.run.length < known.place.run.length) known.place = place
      for (const [text, m] of sent) if (m.dest === place.before.id) known.inbox.set(text, m)
    }
  const asked = askable(setting)
  return [...met.values()]
    .sort((a, b) => sizeOf(a.place) - sizeOf(b.place))
    .flatMap(({ place: { run, before, previous }, inbox }) =>
      [
        ...asked.flatMap((action) => inputsOf(setting, before, action)),
        ...[...inbox]
          .sort(([a, m], [b, n]) => a.length - b.length || m.term - n.term)
          .map(([, m]) => receiving(m)),
      ].map((input) => ({ setting, run, before, previous, input })),
    )
}
