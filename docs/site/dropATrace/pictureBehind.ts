/** A cluster as a check knows it behind one of the last lines of a trace. */
import type { Recent, RecentMessage, ShownServer } from '../../../src/check/Recent.ts'
import { serversAt } from '../../../src/report/run/Panel.ts'
import type { Chart } from '../playground/Chart.ts'
import { waitsAt } from '../playground/Film.ts'
import { type RoleName, showRole } from '../playground/Look.ts'
import { type Face, type Label, labelOf, type Parcel, type Picture } from '../playground/Picture.ts'

const faceOf = (server: ShownServer): Face => {
  const { role, votes, currentTerm, commitIndex, lastEntries, entriesBefore, sureUpTo } = server
  const isSure = (name: ShownServer['unsure'][number]): boolean => !server.unsure.includes(name)
  const known = isSure('role') ? (role as RoleName) : null
  return {
    role: known,
    does: known === null ? '?' : showRole(known, isSure('votesGranted') ? votes : '?'),
    term: isSure('currentTerm') ? currentTerm : null,
    entriesBefore,
    log: lastEntries.map((entry, k) => {
      const index = entriesBefore + k + 1
      const fate = index <= commitIndex ? 'committed' : 'pending'
      return { entry: index <= sureUpTo ? entry : null, fate, instead: null }
    }),
    patience: null,
  }
}

export const label = ({ message, type, from, to }: RecentMessage): Label =>
  message === undefined
    ? {
        ...{ source: from, dest: to, term: null },
        sign: { shape: type.includes('Vote') ? 'vote' : 'entry', text: '?' },
        says: `${from} → ${to}: ${type}, of which not all is known`,
      }
    : labelOf(message)

/** A message nears its receiver line by line; of one that nobody received, nobody knows where it is. */
const placeAt = (step: number, beside: number, { sentAt, receivedAt }: RecentMessage): number => {
  if (receivedAt === undefined) return waitsAt(beside)
  const from = sentAt ?? receivedAt - 1
  return 0.3 + (0.65 * (step - from)) / (receivedAt - from)
}

/** More messages than these are seen as dots, but for the one that the line received. */
const CROWD = 8

const parcelsAt = ({ messages }: Recent, step: number): readonly Parcel<RecentMessage>[] => {
  const here = messages.filter(
    ({ sentAt = Infinity, receivedAt = Infinity }) =>
      receivedAt === step || (sentAt <= step && receivedAt > step),
  )
  return here.map((message, k) => {
    const { from, to, receivedAt } = message
    const beside = here.slice(0, k).filter((one) => one.from === from && one.to === to).length
    const { sign, ...rest } = label(message)
    const isDot = here.length > CROWD && receivedAt !== step
    return {
      ...{ ...rest, sign: isDot ? { ...sign, text: '' } : sign },
      ...{ of: message, place: placeAt(step, beside, message), strength: 1, isOpen: true },
    }
  })
}

const facesAt = (recent: Recent, step: number): ReadonlyMap<string, Face> =>
  new Map([...serversAt(recent, step)].map(([id, server]) => [id, faceOf(server)]))

/** @param step its number among those of the run that are known */
export const pictureBehind = (recent: Recent, step: number): Picture<RecentMessage> => ({
  faces: facesAt(recent, step),
  parcels: parcelsAt(recent, step),
})

/** A message of which nobody knows when it was sent is left out. */
export const chartBehind = (recent: Recent): Chart => ({
  servers: recent.servers,
  standingAt: (step) => facesAt(recent, step),
  arrows: recent.messages.flatMap((message) => {
    const { sentAt: sent, receivedAt: received = null } = message
    return sent === undefined ? [] : [{ ...label(message), sent, received }]
  }),
})
