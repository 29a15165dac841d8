/** The entry point of the worker threads of `check`. */
import { loadBundle } from './bundled.ts'

const { workerMain, nodeIo } = loadBundle()
await workerMain(nodeIo())
