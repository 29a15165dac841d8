/**
 * The `raft-conformance/record` entry point, which lets a host of the Raft core record a trace for
 * `check`. Write each returned object as one line of JSON: the header first, and then the lines for
 * each restart and for each step that took at least one action.
 */
export { headerWith, lineOf, restartLine, stepLines } from './Observe.ts'
export type { LoggedStep } from './Observe.ts'
