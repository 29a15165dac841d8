/** The entry point of the worker threads of `check`. */
import { loadBundle } from './Bundled.ts'

const { workerMain, nodeIo } = loadBundle()
await workerMain(nodeIo())
