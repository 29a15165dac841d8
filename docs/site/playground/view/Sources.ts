/** The source text of the full core. It is large, so import this module on demand. */
const files = import.meta.glob<string>('../../../../src/raft/*.ts', {
  query: '?raw',
  import: 'default',
  eager: true,
})

export const fullCore = Object.values(files).join('\n')
