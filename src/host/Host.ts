/**
 * The `raft-conformance/host` entry point. A host adds everything to the core that a server needs
 * except I/O: timers, batching, pending requests, membership changes, and the order of effects. It is a
 * pure reducer, so the simulator runs the same code as `raft-conformance/node`.
 *
 * To run a host:
 *
 * 1. Rebuild the disk by applying the stored changes to `emptyDisk` with `applyChange`, and pass it to
 *    `startHost`.
 * 2. Pass each message, request and completed write to `advance`, and perform the effects in order.
 * 3. Pass a Tick whenever the time that `nextTickMs` returns has come.
 */
export { advance, leaderOf, nextTickMs, startHost } from './HostState.ts'
export type { Host, HostEffect, HostInput, HostOutcome } from './HostState.ts'
export { defaultTuning } from './HostSettings.ts'
export type { FlowControl, HostSettings, Moment, RangeMs, Tuning } from './HostSettings.ts'
export type { HostStep } from './HostStep.ts'
export type { IoEffect } from './Outbox.ts'
export { noTracedReads, traceReads } from './TracedReads.ts'
export type { TracedReads } from './TracedReads.ts'
export { noTracedResults, traceResults } from './TracedResults.ts'
export type { TracedResults } from './TracedResults.ts'
export { findImplausibility, findLostEntries } from './Plausibility.ts'
export type {
  HostReply,
  HostRequest,
  HostResult,
  Membership,
  Proposal,
  RejectionReason,
  RequestFailure,
  RequestSuccess,
  Submission,
  SuccessOf,
} from './Requests.ts'
