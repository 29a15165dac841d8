/** `node build/examples/store/main.js CONFIG` runs one server of the store: docs/Hosting.md. */
import { step } from 'raft-conformance'
import { serve } from './serve.ts'

await serve(process.argv[2], step)
