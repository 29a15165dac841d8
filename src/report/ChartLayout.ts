/**
 * Lays out a message sequence chart in abstract coordinates. Each server has a lane, numbered from
 * 0, and time is measured in steps. The pictures in the documentation, the HTML report, and the
 * playground share this layout, and each maps it to its own pixels and markup.
 *
 * This module is part of the playground's size-limited bundle, so it must not import the checker.
 */

export interface ChartMessage {
  readonly from: string
  readonly to: string
  /** The step that sent the message. Absent if that step is unknown. */
  readonly sentAt?: number
  /** The step that received the message. Absent if the message was never received. */
  readonly receivedAt?: number
  readonly label?: string
}

/** A range of steps that includes `start` and excludes `end`. */
export interface StepRange {
  readonly start: number
  readonly end: number
}

/**
 * The steps during which a server is down. `end` is the step at which the server restarts, or
 * Infinity if it never does.
 */
export interface Downtime extends StepRange {
  readonly server: string
}

export interface SequenceChart<M extends ChartMessage = ChartMessage> {
  readonly servers: readonly string[]
  readonly messages: readonly M[]
  readonly downtimes: readonly Downtime[]
}

export interface ChartLane {
  readonly server: string
  /**
   * The ranges of steps during which the server is down. A range that extends beyond the visible
   * steps is clipped to start at step -1 or to end at step `stepCount`.
   */
  readonly downtimes: readonly StepRange[]
}

/** The start of an arrow or a stub. `direction` is 1 toward higher lanes and -1 toward lower. */
interface Departure<M> {
  readonly fromLane: number
  readonly sentAt: number
  readonly direction: number
  readonly message: M
}

/** A received message. Either end can lie outside the window. */
export interface ChartArrow<M = ChartMessage> extends Departure<M> {
  readonly toLane: number
  readonly receivedAt: number
}

/** A message that was never received, drawn as a short line toward its recipients. */
export interface ChartStub<M = ChartMessage> extends Departure<M> {
  readonly recipients: readonly string[]
}

/** The visible part of a chart. Steps are renumbered so that the window starts at step 0. */
export interface ChartLayout<M = ChartMessage> {
  readonly stepCount: number
  readonly lanes: readonly ChartLane[]
  readonly arrows: readonly ChartArrow<M>[]
  readonly stubs: readonly ChartStub<M>[]
}

/**
 * Returns the lanes, arrows, and stubs that overlap a window of steps. A message with an unknown
 * sending step starts at step -1, just before the window. Stubs that would coincide and have the
 * same label, as when a broadcast is lost, are merged into one stub with several recipients.
 */
export const layOutChart = <M extends ChartMessage>(
  { servers, messages, downtimes }: SequenceChart<M>,
  { start, end }: StepRange,
): ChartLayout<M> => {
  const stepCount = end - start
  const arrows: ChartArrow<M>[] = []
  const stubs = new Map<string, ChartStub<M>>()
  for (const message of messages) {
    const { from, to, sentAt = start - 1, receivedAt, label } = message
    if (sentAt >= end || (receivedAt ?? sentAt) < start) continue
    const [fromLane, toLane] = [servers.indexOf(from), servers.indexOf(to)]
    const direction = Math.sign(toLane - fromLane)
    const departure = { fromLane, sentAt: sentAt - start, direction, message }
    if (receivedAt === undefined) {
      const key = JSON.stringify([fromLane, sentAt, direction, label])
      stubs.set(key, { ...departure, recipients: [...(stubs.get(key)?.recipients ?? []), to] })
    } else arrows.push({ ...departure, toLane, receivedAt: receivedAt - start })
  }
  const lanes = servers.map((server) => ({
    server,
    downtimes: downtimes
      .filter((down) => down.server === server && down.start < end && down.end >= start)
      .map((down) => ({
        start: Math.max(down.start - start, -1),
        end: Math.min(down.end - start, stepCount),
      })),
  }))
  return { stepCount, lanes, arrows, stubs: [...stubs.values()] }
}
