/**
 * The outgoing connection to one peer, which is replaced if it goes silent. TCP alone recovers slowly
 * from a partition, because it doubles the delay between retransmissions for as long as they fail.
 *
 * A receiver acknowledges incoming bytes, even in the middle of a message, so a slow link is not silent.
 * If the acknowledgments stop, the sender opens a second connection as a probe, and switches to it only
 * if the peer answers there first. A peer that was merely busy thus keeps its connection and its data.
 */
import type { Socket } from 'node:net'

const MIN_SILENCE_MS = 100
/** An acknowledgment waits no longer than this, so that it precedes the idle timeout. */
const MAX_DELAY_MS = 1000
const RECONNECT_MS = 100

/**
 * Acknowledges the data on an incoming connection with empty lines. Each one wakes both processes, so
 * it covers all the bytes that arrive within a quarter of the time that counts as silence.
 */
export const acknowledgeData = (socket: Socket, silenceMs: number): void => {
  const delayMs = Math.min(Math.max(silenceMs, MIN_SILENCE_MS) / 4, MAX_DELAY_MS)
  const acknowledge = (): void => {
    if (socket.writable && socket.writableLength === 0) socket.write('\n')
    acknowledgeData(socket, silenceMs)
  }
  socket.once('data', () => setTimeout(acknowledge, delayMs).unref())
}

interface LinkSettings<M> {
  /** The time after which an unacknowledged message or an unanswered connect counts as silence. */
  readonly silenceMs: number
  /** Opens a connection, and writes the handshake. */
  readonly dial: () => Socket
  readonly write: (socket: Socket, message: M) => void
  /** Called a while after the link has closed, when it is time to allow a new one. */
  readonly onClosed: () => void
}

/** Sends a message. Silence is detected here and needs no timer, because Raft keeps retrying. */
export type PeerLink<M> = (message: M) => void

/** Connects to a peer. */
export const openLink = <M>({ silenceMs, dial, write, onClosed }: LinkSettings<M>): PeerLink<M> => {
  let waitingSinceMs: number | undefined
  let probe: { readonly socket: Socket; readonly sinceMs: number } | undefined
  const isOverdue = (sinceMs = Infinity): boolean =>
    performance.now() - sinceMs >= Math.max(silenceMs, MIN_SILENCE_MS)
  const onClose = (): void => void setTimeout(onClosed, RECONNECT_MS).unref()
  const adopt = (socket: Socket): Socket =>
    socket.on('close', onClose).on('data', () => (waitingSinceMs = undefined))
  let current = adopt(dial())
  const isSilent = (): boolean => !current.destroyed && isOverdue(waitingSinceMs)
  // A probe that has connected is left to wait, because the network works and the peer is busy.
  const mayProbe = (): boolean =>
    probe === undefined ||
    (isOverdue(probe.sinceMs) && (probe.socket.connecting || probe.socket.destroyed))
  const startProbe = (message: M): void => {
    probe?.socket.destroy()
    const socket = dial()
    probe = { socket, sinceMs: performance.now() }
    socket.once('data', () => {
      probe = undefined
      if (!isSilent()) return void socket.destroy()
      current.off('close', onClose).destroy()
      current = adopt(socket)
      waitingSinceMs = performance.now()
      write(current, message)
    })
  }
  return (message) => {
    if (isSilent() && mayProbe()) startProbe(message)
    write(current, message)
    waitingSinceMs ??= performance.now()
  }
}
