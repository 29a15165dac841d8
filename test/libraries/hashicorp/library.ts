import type { Library } from '../runner/Library.ts'

export const hashicorp: Library = {
  ...{
    id: 'hashicorp',
    name: 'hashicorp',
    url: '',
    language: '',
    version: '',
    released: '',
    harness: '',
  },
  ...{ lacks: {}, restrictions: [], accepted: {}, bugs: [] },
  build: () => Promise.reject(new Error('no harness')),
}
