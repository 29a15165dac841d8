/**
 * `raft-conformance/record`: what a host of our core writes for `check`. Each function gives an
 * object, which as JSON is a line of the trace: first the header, then a line for each restart and
 * for each step that took an action.
 */
export { headerWith, lineOf, restartLine } from './observe.ts'
export type { LoggedStep } from './observe.ts'
