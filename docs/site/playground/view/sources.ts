/** The source text of the core. It is large, so import this module on demand. */
import basicCore from '../../../basic/Raft.ts?raw'

const files = import.meta.glob<string>('../../../../src/raft/*.ts', {
  query: '?raw',
  import: 'default',
  eager: true,
})

/** Returns the path and the text of the TypeScript code that implements a TLA+ module. */
export const coreFor = (tlaFile: string): { readonly path: string; readonly text: string } =>
  tlaFile === 'docs/basic/Raft.tla'
    ? { path: 'docs/basic/Raft.ts', text: basicCore }
    : { path: 'src/raft', text: Object.values(files).join('\n') }
