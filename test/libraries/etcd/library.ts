import type { Library } from '../runner/Library.ts'

export const etcd: Library = {
  ...{ id: 'etcd', name: 'etcd', url: '', language: '', version: '', released: '', harness: '' },
  ...{ lacks: {}, restrictions: [], accepted: {}, bugs: [] },
  build: () => Promise.reject(new Error('no harness')),
}
