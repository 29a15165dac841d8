import type { Library } from '../runner/Library.ts'

export const microRaft: Library = {
  ...{
    id: 'microraft',
    name: 'microraft',
    url: '',
    language: '',
    version: '',
    released: '',
    harness: '',
  },
  ...{ lacks: {}, restrictions: [], accepted: {}, bugs: [] },
  build: () => Promise.reject(new Error('no harness')),
}
