/** The recorders that `init --recorder` can copy, keyed by the option's value. */

export interface RecorderFiles {
  /** The recorder's subdirectory of `integrations/recorders/`. */
  readonly language: string
  /** The files to copy, relative to both that subdirectory and the destination. */
  readonly files: readonly string[]
  /** The path, relative to `docs/`, of the page that explains how to use the recorder. */
  readonly page: string
}

export const recorders = {
  c: { language: 'c', files: ['raft_trace.h'], page: 'check/instrument.md' },
  go: { language: 'go', files: ['rafttrace/trace.go'], page: 'check/instrument.md' },
  etcd: {
    language: 'go',
    files: ['rafttrace/trace.go', 'rafttrace/etcd.go'],
    page: 'check/libraries.md',
  },
  hashicorp: {
    language: 'go',
    files: [
      'rafttrace/trace.go',
      'rafttrace/hashicorp.go',
      'rafttrace/hashicorp_encode.go',
      'rafttrace/hashicorp_steps.go',
      'rafttrace/hashicorp_wrappers.go',
    ],
    page: 'check/libraries.md',
  },
  pysyncobj: {
    language: 'python',
    files: ['raft_trace.py', 'pysyncobj_trace.py'],
    page: 'check/libraries.md',
  },
  'raft-rs': {
    language: 'rust',
    files: ['raft_trace.rs', 'raft_rs_trace.rs'],
    page: 'check/libraries.md',
  },
  microraft: {
    language: 'java',
    files: [
      'rafttrace/Recorder.java',
      'rafttrace/MicroRaftEncoder.java',
      'rafttrace/MicroRaftRecorder.java',
      'rafttrace/MicroRaftSteps.java',
    ],
    page: 'check/libraries.md',
  },
  java: { language: 'java', files: ['rafttrace/Recorder.java'], page: 'check/instrument.md' },
  python: { language: 'python', files: ['raft_trace.py'], page: 'check/instrument.md' },
  rust: { language: 'rust', files: ['raft_trace.rs'], page: 'check/instrument.md' },
  typescript: { language: 'typescript', files: ['raftTrace.ts'], page: 'check/instrument.md' },
} as const satisfies Readonly<Record<string, RecorderFiles>>
