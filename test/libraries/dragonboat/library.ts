import type { Library } from '../runner/Library.ts'

export const dragonboat: Library = {
  ...{
    id: 'dragonboat',
    name: 'dragonboat',
    url: '',
    language: '',
    version: '',
    released: '',
    harness: '',
  },
  ...{ lacks: {}, restrictions: [], accepted: {}, bugs: [] },
  build: () => Promise.reject(new Error('no harness')),
}
