/** The executable's version of `src/cli/bin.ts` and `src/cli/worker.ts`. */
import { getAsset } from 'node:sea'
import { isMainThread } from 'node:worker_threads'
import type { Io } from '../../src/cli/io/Io.ts'
import { exitOnWriteErrors, nodeIo } from '../../src/cli/io/nodeIo.ts'
import { workerStarter } from '../../src/cli/io/WorkerThread.ts'
import { main, workerMain } from '../../src/cli/program.ts'
import { setV8Flags } from '../../src/cli/V8Flags.ts'

const io: Io = {
  ...nodeIo(),
  program: 'raft-conformance',
  // This limits only `conform`, whose workers need modules on disk.
  cores: 1,
  startWorker: (task, onMessage) => workerStarter(getAsset('program.cjs', 'utf8'))(task, onMessage),
}

if (isMainThread) {
  setV8Flags()
  exitOnWriteErrors()
  void main(process.argv.slice(2), io).then((code) => {
    process.exitCode = code
  })
} else void workerMain(io)
