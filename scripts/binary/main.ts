/**
 * The executable's version of `src/cli/bin.ts`. It uses one core because it has no worker script.
 */
import { nodeIo } from '../../src/cli/io/nodeIo.ts'
import { main } from '../../src/cli/program.ts'
import { setV8Flags } from '../../src/cli/v8Flags.ts'

setV8Flags()
void main(process.argv.slice(2), { ...nodeIo(), program: 'raft-conformance', cores: 1 }).then(
  (code) => {
    process.exitCode = code
  },
)
