/** `node build/examples/store/main.js CONFIG` runs one store server. See docs/Hosting.md. */
import { step } from 'raft-conformance'
import { serve } from './serve.ts'

await serve(process.argv[2], step)
