/**
 * Links, disks and processors of limited capacity. A message waits for the earlier ones on its link, and a
 * Persist blocks its server until the disk has synced, as it does in the Node runtime.
 */
import { entryBytes } from '../host/LogSize.ts'
import { invariantViolated } from '../raft/Invariant.ts'
import type { Message } from '../raft/Message.ts'
import type { ServerId } from '../raft/Scalars.ts'
import { type LinkSettings, newLink } from './Link.ts'
import { US_PER_MS } from './Rng.ts'

/** The processor time that a server's work takes. All other work is instant. */
export interface ProcessorCosts {
  /** The time to apply one entry. */
  readonly applyMs: number
  /** The time to write one snapshot. */
  readonly snapshotMs: number
  /** The time per turn that a server spends writing its own snapshot. With Infinity, it blocks. */
  readonly snapshotSliceMs: number
}

export const noCosts: ProcessorCosts = { applyMs: 0, snapshotMs: 0, snapshotSliceMs: 5 }

/** A `VirtualLink` that also sees each message. */
export type MessageLink = (nowMs: number, bytes: number, message: Message) => number | null

/** One server's processor, disk and outgoing links. To inject a fault, change a field or replace a link. */
export interface Devices {
  costs: ProcessorCosts
  readonly linkTo: Map<ServerId, MessageLink>
  /** The duration of each sync that has not been scheduled yet. */
  syncMs: number
  lastSync: { readonly startUs: number; readonly endUs: number }
}

export type Hardware = ReadonlyMap<ServerId, Devices>

/** Returns idle hardware in which all links are alike, and so are all disks. Work costs no time. */
export const newHardware = (
  servers: readonly ServerId[],
  link: LinkSettings,
  syncMs: number,
): Hardware => {
  const newDevices = (): Devices => ({
    costs: noCosts,
    linkTo: new Map(servers.map((dest) => [dest, newLink(link)])),
    syncMs,
    lastSync: { startUs: -1, endUs: 0 },
  })
  return new Map(servers.map((id) => [id, newDevices()]))
}

/** Returns a server's devices. Throws if there is no such server. */
export const devicesOf = (hardware: Hardware, id: ServerId): Devices =>
  hardware.get(id) ?? invariantViolated(`unknown server ${id}`)

/** The approximate size of a message without its entries or chunks. */
const HEADER_BYTES = 150

const payloadBytes = (m: Message): number => {
  if (m.type === 'InstallSnapshotRequest') return JSON.stringify(m.data).length
  if (m.type !== 'AppendEntriesRequest') return 0
  return m.entries.reduce((sum, entry) => sum + entryBytes(entry), 0)
}

/** Puts a message on its link. Returns its arrival time in microseconds, or null if it is dropped. */
export const transmit = (hardware: Hardware, m: Message, nowUs: number): number | null => {
  const link = devicesOf(hardware, m.source).linkTo.get(m.dest)
  const arrivalMs = link?.(nowUs / US_PER_MS, HEADER_BYTES + payloadBytes(m), m) ?? null
  return arrivalMs === null ? null : Math.ceil(arrivalMs * US_PER_MS)
}

/**
 * Starts a write, and returns the time in microseconds at which it is durable. The writes that start
 * during one sync share the next one.
 */
export const sync = (hardware: Hardware, id: ServerId, nowUs: number): number => {
  const devices = devicesOf(hardware, id)
  if (devices.lastSync.startUs < nowUs) {
    const startUs = Math.max(nowUs, devices.lastSync.endUs)
    devices.lastSync = { startUs, endUs: startUs + devices.syncMs * US_PER_MS }
  }
  return devices.lastSync.endUs
}
