import type { Library } from '../runner/Library.ts'

export const dqlite: Library = {
  ...{
    id: 'dqlite',
    name: 'dqlite',
    url: '',
    language: '',
    version: '',
    released: '',
    harness: '',
  },
  ...{ lacks: {}, restrictions: [], accepted: {}, bugs: [] },
  build: () => Promise.reject(new Error('no harness')),
}
