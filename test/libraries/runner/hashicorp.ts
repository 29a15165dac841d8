/** Tests hashicorp/raft. Requires Go. */
import { join } from 'node:path'
import { compileGo, withRecorder } from './go.ts'
import { savedTracePath, type Library, type LibraryBug, type LibrarySuite } from './LibrarySuite.ts'
import { recorded } from './tools.ts'

const build = async (name: string): Promise<string> =>
  compileGo(
    await withRecorder(join('test', 'libraries', 'hashicorp'), name, '--recorder=hashicorp'),
    'tests',
    '.',
  )

const library: Library = { name: 'hashicorp/raft', version: '1.8.0', language: 'Go' }

/** A replication goroutine can outlive its leadership, and it reads the server's current log. */
const deposedLeader: LibraryBug = {
  what: "a deposed leader sends its successor's entries and commitIndex under its own term",
  pattern: /^AppendEntries\.disabled-by-role$/,
  savedTrace: savedTracePath('hashicorp-1.8.0-deposed-leader'),
  analysis: {
    section: 'replication',
    code: 'replication.go:572-579',
    losesData: true,
  },
}

/** Runs hashicorp/raft with a fixed sequence of faults, so the verdict is deterministic. */
export const hashicorp: LibrarySuite = {
  name: 'hashicorp',
  prepare: async () => {
    const program = await build('hashicorp')
    // Skip TestFaults, which the `hashicorpFaults` suite runs.
    const args = (seed: number) => [program, '-test.skip=Faults', `-seed=${seed}`]
    const goTest = {
      args: () => args(1),
      flags: ['-check', '-forgetful'],
      passes: false,
      expectedOutput: 'violates TermMonotonicity',
    }
    return [{ name: 'hashicorp-1.8.0', log: recorded(args), goTest }]
  },
}

/** Runs hashicorp/raft with random faults. These runs cannot be reproduced from their seeds. */
export const hashicorpFaults: LibrarySuite = {
  name: 'hashicorp-faults',
  prepare: async () => {
    const program = await build('hashicorp-faults')
    const log = recorded((seed, steps) => [
      program,
      '-test.run=Faults',
      `-seed=${seed}`,
      `-steps=${steps}`,
    ])
    return [{ name: 'hashicorp-1.8.0-faults', library, log, bugs: [deposedLeader] }]
  },
}
