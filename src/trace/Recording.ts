/**
 * The `raft-conformance/record` entry point, which lets a host of the Raft core record a trace for
 * `check`. Each function returns an object to write as one line of JSON. Write the header first,
 * then one line per restart and per step that took at least one action.
 */
export { headerWith, lineOf, restartLine } from './observe.ts'
export type { LoggedStep } from './observe.ts'
