import type { Library } from '../runner/Library.ts'

export const raftRs: Library = {
  ...{
    id: 'raft-rs',
    name: 'raft-rs',
    url: '',
    language: '',
    version: '',
    released: '',
    harness: '',
  },
  ...{ lacks: {}, restrictions: [], accepted: {}, bugs: [] },
  build: () => Promise.reject(new Error('no harness')),
}
