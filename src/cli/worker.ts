/** The entry point of the worker threads of `check`. */
import { loadBundle, type Program } from './Bundled.ts'

const { workerMain, nodeIo }: Program = import.meta.url.endsWith('.ts')
  ? { ...(await import('./program.ts')), ...(await import('./io/nodeIo.ts')) }
  : loadBundle('worker')

await workerMain(nodeIo())
