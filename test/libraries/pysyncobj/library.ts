import type { Library } from '../runner/Library.ts'

export const pySyncObj: Library = {
  ...{
    id: 'pysyncobj',
    name: 'pysyncobj',
    url: '',
    language: '',
    version: '',
    released: '',
    harness: '',
  },
  ...{ lacks: {}, restrictions: [], accepted: {}, bugs: [] },
  build: () => Promise.reject(new Error('no harness')),
}
