/** The recorders that `init --recorder` copies, by the name that it is given. */

export interface Recorder {
  /** Its folder in `recorders/`. */
  readonly language: string
  /** Below that folder, as they come to lie below the user's. */
  readonly files: readonly string[]
  /** In `docs/`. */
  readonly page: string
}

export const recorders = {
  pysyncobj: {
    language: 'python',
    files: ['raft_trace.py', 'pysyncobj_trace.py'],
    page: 'RecorderPySyncObj.md',
  },
  'raft-rs': {
    language: 'rust',
    files: ['raft_trace.rs', 'raft_rs_trace.rs'],
    page: 'RecorderRaftRs.md',
  },
} as const satisfies Readonly<Record<string, Recorder>>
