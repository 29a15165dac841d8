/** The recorders that `init --recorder` copies, by the name that it is given. */

export interface Recorder {
  /** Its folder in `integrations/recorders/`. */
  readonly language: string
  /** Below that folder, as they come to lie below the user's. */
  readonly files: readonly string[]
  /** In `docs/`. */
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
} as const satisfies Readonly<Record<string, Recorder>>
