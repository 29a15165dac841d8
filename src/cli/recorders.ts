/** The recorders that `init --recorder` can copy, keyed by the option's value. */

export interface RecorderFiles {
  /** The recorder's subdirectory of `integrations/recorders/`. */
  readonly language: string
  /** The files to copy, relative to both that subdirectory and the destination. */
  readonly files: readonly string[]
  /** The name of the page in `docs/` that explains how to use the recorder. */
  readonly page: string
}

export const recorders = {
  go: { language: 'go', files: ['rafttrace/trace.go'], page: 'RecorderGo.md' },
  etcd: {
    language: 'go',
    files: ['rafttrace/trace.go', 'rafttrace/etcd.go'],
    page: 'RecorderEtcd.md',
  },
  hashicorp: {
    language: 'go',
    files: ['rafttrace/trace.go', 'rafttrace/hashicorp.go'],
    page: 'RecorderHashicorp.md',
  },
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
  microraft: {
    language: 'java',
    files: [
      'rafttrace/Recorder.java',
      'rafttrace/MicroRaftRecorder.java',
      'rafttrace/MicroRaftSteps.java',
    ],
    page: 'RecorderMicroRaft.md',
  },
  java: { language: 'java', files: ['rafttrace/Recorder.java'], page: 'RecorderJava.md' },
  python: { language: 'python', files: ['raft_trace.py'], page: 'RecorderPython.md' },
  rust: { language: 'rust', files: ['raft_trace.rs'], page: 'RecorderRust.md' },
  typescript: { language: 'typescript', files: ['raftTrace.ts'], page: 'RecorderTypeScript.md' },
} as const satisfies Readonly<Record<string, RecorderFiles>>
