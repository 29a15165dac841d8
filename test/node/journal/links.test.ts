/** Replaces each of the runtime's files with a symbolic link at the last moment, just before it is opened. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { basename, join } from 'node:path'
import { mock } from 'node:test'
import ava, { type ExecutionContext } from 'ava'
import {
  createJournal,
  forceNewCluster,
  openJournal,
  repairJournal,
} from '../../../src/node/Node.ts'
import { openTrace } from '../../../src/node/Trace.ts'
import { initialServer } from '../../../src/raft/Disk.ts'
import { constantsOf } from '../../../src/raft/Server.ts'
import { scratchDirectory } from '../Helpers.ts'

/** The tests run one at a time, because they replace functions of `fs`. */
const test = ava.serial
ava.afterEach.always(() => mock.restoreAll())

const { openSync } = fs

const startTrace = (directory: string): void => {
  const constants = constantsOf(['s1'])
  openTrace(directory, constants, initialServer(constants, 's1'), assert.ifError)
}

/** Creates a directory with a journal, a lock and a trace. */
const dataDirectory = (t: ExecutionContext): string => {
  const directory = scratchDirectory(t)
  createJournal(directory, { cluster: 'c', id: 's1', initialVoters: ['s1'] })
  startTrace(directory)
  return directory
}

/** Moves a file away and links to it, so that any use of the link would succeed. */
const replaceWithLink = (path: string): void => {
  fs.renameSync(path, `${path}.target`)
  fs.symlinkSync(`${path}.target`, path)
}

const appendToFullDisk = async (directory: string): Promise<void> => {
  const journal = openJournal(directory)
  const replaced = journal.replace([{ currentTerm: 1 }])
  const fail = (): never => {
    throw Object.assign(new Error('no space'), { code: 'ENOSPC' })
  }
  mock.method(fs, 'appendFileSync', fail, { times: 1 })
  await journal.append([{ currentTerm: 2 }]).finally(() => replaced.finally(journal.close))
}

const OPERATIONS: readonly {
  readonly name: string
  readonly run: (directory: string) => unknown
  /** The existing files that the operation opens. */
  readonly files: readonly string[]
}[] = [
  {
    name: 'a start and an append to a full disk',
    run: appendToFullDisk,
    files: ['lock', 'journal', 'journal.new'],
  },
  {
    name: 'forceNewCluster',
    run: (directory) => forceNewCluster(directory, { cluster: 'new' }),
    files: ['lock', 'journal'],
  },
  { name: 'a restart with a trace', run: startTrace, files: ['s1.ndjson'] },
]

for (const { name, run, files } of OPERATIONS)
  test(`no file is opened through a link that appears during ${name}`, async (t) => {
    const linked = new Set<string>()
    for (let allowed = 0; ; allowed++) {
      const directory = dataDirectory(t)
      let remaining = allowed
      let isFollowed = false
      mock.method(fs, 'openSync', (path: string, flags: fs.OpenMode, mode?: fs.Mode) => {
        if (!fs.existsSync(path) || !fs.statSync(path).isFile() || remaining-- !== 0)
          return openSync(path, flags, mode)
        linked.add(basename(path))
        replaceWithLink(path)
        const fd = openSync(path, flags, mode)
        isFollowed = true
        return fd
      })
      const [outcome] = await Promise.allSettled([Promise.resolve(directory).then(run)])
      mock.restoreAll()
      if (remaining >= 0) {
        t.is(outcome.status, 'fulfilled')
        break
      }
      t.false(isFollowed, `after ${allowed} other opens`)
      t.like(outcome, { reason: { code: 'ELOOP' } })
    }
    t.deepEqual([...linked], files)
  })

test('a recovery rejects a journal that is a link, and says what to do', (t) => {
  const directory = dataDirectory(t)
  replaceWithLink(join(directory, 'journal'))
  const message = /journal is a symbolic link\. Replace it/
  t.throws(() => repairJournal(directory), { message })
  t.throws(() => forceNewCluster(directory, { cluster: 'new' }), { message })
})

test("a restart rejects a link in place of a trace's saved step, and says what to do", (t) => {
  const directory = dataDirectory(t)
  fs.symlinkSync('journal', join(directory, '.s1.prepared'))
  t.throws(() => startTrace(directory), { message: /prepared is a symbolic link\. Replace it/ })
})
