import type { Library } from '../runner/Library.ts'

export const sofaJraft: Library = {
  ...{
    id: 'sofa-jraft',
    name: 'sofa-jraft',
    url: '',
    language: '',
    version: '',
    released: '',
    harness: '',
  },
  ...{ lacks: {}, restrictions: [], accepted: {}, bugs: [] },
  build: () => Promise.reject(new Error('no harness')),
}
