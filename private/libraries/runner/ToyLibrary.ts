/** A made-up library and bug, from which tests derive their cases. */
import type { Library, LibraryBug } from './Library.ts'

export const toy: Library = {
  id: 'toy',
  name: 'toy',
  url: '',
  language: 'Go',
  version: '1',
  released: '2020-01-02',
  harness: '',
  lacks: {},
  restrictions: [],
  accepted: {},
  bugs: [],
  build: () => Promise.resolve({ adapter: '' }),
}

export const forgetsVote: LibraryBug = {
  title: 'A vote is lost',
  impact: 'safety',
  foundBy: 'tool',
  latestRelease: 'affected',
  isPublic: false,
  details: 'The server keeps `votedFor` only in memory, so it can vote again after a restart.',
  code: 'src/raft.go:7-9',
  status: 'No report found',
  report: 'toy-lost-vote',
  pattern: /^VoteRetention$/,
  galleryTests: ['VoteForgottenAtRestart'],
  reproduce: () => Promise.reject(new Error('not run')),
}
