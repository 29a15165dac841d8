import type { Library } from '../runner/Library.ts'

export const raftIo: Library = {
  ...{
    id: 'raft-io',
    name: 'raft-io',
    url: '',
    language: '',
    version: '',
    released: '',
    harness: '',
  },
  ...{ lacks: {}, restrictions: [], accepted: {}, bugs: [] },
  build: () => Promise.reject(new Error('no harness')),
}
