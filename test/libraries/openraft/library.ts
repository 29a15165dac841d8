import type { Library } from '../runner/Library.ts'

export const openraft: Library = {
  ...{
    id: 'openraft',
    name: 'openraft',
    url: '',
    language: '',
    version: '',
    released: '',
    harness: '',
  },
  ...{ lacks: {}, restrictions: [], accepted: {}, bugs: [] },
  build: () => Promise.reject(new Error('no harness')),
}
