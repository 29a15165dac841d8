/** The adapter skeletons that `init --adapter` can copy, keyed by language. */

/** The directory that receives a skeleton, relative to the root of the user's repository. */
export const SKELETON_DIRECTORY = 'raft-adapter'

export interface Skeleton {
  /** The files in `integrations/adapters/LANGUAGE`. The user fills in the first one. */
  readonly files: readonly [string, ...string[]]
  /** The files in `integrations/recorders/LANGUAGE` that the skeleton also needs. */
  readonly recorderFiles?: readonly string[]
  /** The shell command that compiles the adapter, from the root of the repository. */
  readonly build?: string
  /** The shell command that starts the adapter, from the root of the repository. */
  readonly start: string
  /** A sentence about the requirements of these commands. */
  readonly note?: string
}

export const skeletons = {
  c: {
    files: ['adapter.c', 'protocol.c', 'protocol.h'],
    recorderFiles: ['raft_trace.h'],
    build: 'cc -g -fsanitize=address -pthread -o raft-adapter/adapter raft-adapter/*.c',
    start: 'ASAN_OPTIONS=handle_abort=1:print_legend=0 raft-adapter/adapter',
    note: 'Add the sources or the library of your Raft to the first command. For C++, replace "cc" with "c++". The sanitizer is optional, and adds a stack trace to each crash.',
  },
  go: {
    files: ['main.go'],
    build: 'go build -o raft-adapter/adapter raft-adapter/*.go',
    start: 'raft-adapter/adapter',
  },
  java: {
    files: ['Adapter.java', 'Json.java'],
    build: 'javac -d raft-adapter/classes -sourcepath src/main/java raft-adapter/*.java',
    start: 'java -ea -cp raft-adapter/classes Adapter',
    note: 'If your Raft has dependencies, add them to the class path of both commands.',
  },
  javascript: { files: ['adapter.mjs'], start: 'node raft-adapter/adapter.mjs' },
  python: { files: ['adapter.py'], start: 'python3 raft-adapter/adapter.py' },
  rust: {
    files: ['src/main.rs', 'Cargo.toml'],
    build: 'cargo build --manifest-path raft-adapter/Cargo.toml --target-dir raft-adapter/target',
    start: 'raft-adapter/target/debug/raft-adapter',
  },
  typescript: {
    files: ['adapter.ts', 'package.json'],
    start: 'node raft-adapter/adapter.ts',
    note: 'If your Raft uses syntax such as enums, replace "node" with "npx tsx".',
  },
} as const satisfies Readonly<Record<string, Skeleton>>
