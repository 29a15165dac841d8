/** Appends during a replacement, with a full disk at each of its writes. */
import fs from 'node:fs'
import { constants } from 'node:os'
import { join } from 'node:path'
import { mock } from 'node:test'
import { getSystemErrorName } from 'node:util'
import ava, { type ExecutionContext } from 'ava'
import deepEqual from 'deep-eql'
import { createJournal, openJournal, readJournal } from '../../../src/node/journal/Journal.ts'
import { scratchDirectory } from '../Helpers.ts'

/** The tests run one at a time, because they replace functions of `fs`. */
const test = ava.serial
ava.afterEach.always(() => mock.restoreAll())

const real = { ...fs }
const entry = { term: 1, value: 'x'.repeat(600_000) }
const BASE = [{ log: { keep: 0, append: [entry, entry, entry] } }]

const terms = (count: number) => Array.from({ length: count }, (_, k) => ({ currentTerm: k + 1 }))

const newJournal = (t: ExecutionContext) => {
  const directory = scratchDirectory(t)
  createJournal(directory, { cluster: 'c', id: 's1', initialVoters: ['s1'] })
  const journal = openJournal(directory)
  const counts = { appended: 0 }
  /** Replaces the journal's contents, and appends a term in every turn of the event loop meanwhile. */
  const replaceUnderLoad = async (isCanceled?: () => boolean) => {
    const appends: Promise<unknown>[] = []
    const append = (): void => {
      const currentTerm = ++counts.appended
      appends.push(journal.append([{ currentTerm }]))
      next = setImmediate(append)
    }
    let next = setImmediate(append)
    const result = await journal.replace(BASE, isCanceled).finally(() => clearImmediate(next))
    await Promise.all([...appends, journal.close()])
    return result
  }
  return { directory, path: join(directory, 'journal'), counts, replaceUnderLoad }
}

/** Makes each asynchronous operation take one turn. */
const skipWaiting = (): void => {
  for (const name of ['fdatasync', 'fsync'] as const)
    mock.method(fs, name, (_fd: number, done: fs.NoParamCallback) => setImmediate(done, null))
  mock.method(fs, 'rename', (from: string, to: string, done: fs.NoParamCallback) => {
    real.renameSync(from, to)
    setImmediate(done, null)
  })
}

/** Returns an error as Node builds it for a failed write. */
const writeError = (name: 'ENOSPC' | 'EDQUOT') => {
  const errno = -constants.errno[name]
  const code = getSystemErrorName(errno)
  return Object.assign(new Error(`${code}: write`), { errno, code })
}

for (const [limit, name] of [
  ['a disk', 'ENOSPC'],
  ['a quota', 'EDQUOT'],
] as const)
  test(`${limit} that fills up at any write costs only the replacement`, async (t) => {
    const full = writeError(name)
    const victims = new Set<string>()
    for (let allowed = 0; ; allowed++) {
      const { directory, path, counts, replaceUnderLoad } = newJournal(t)
      skipWaiting()
      let remaining = allowed
      mock.method(fs, 'appendFileSync', (fd: number, line: string) => {
        const temporary = fs.statSync(`${path}.new`, { throwIfNoEntry: false })
        if (temporary === undefined || temporary.size === 0 || remaining-- > 0)
          return real.appendFileSync(fd, line)
        victims.add(fs.fstatSync(fd).ino === temporary.ino ? 'replacement' : 'append')
        real.appendFileSync(fd, line.slice(0, 20))
        throw full
      })
      const result = await replaceUnderLoad()
      mock.restoreAll()
      if (remaining >= 0) {
        t.true(deepEqual(readJournal(path).changes, [...BASE, ...terms(counts.appended)]))
        break
      }
      t.like(result, { left: { code: name } })
      t.deepEqual(readJournal(path).changes, terms(counts.appended))
      t.deepEqual(fs.readdirSync(directory), ['journal', 'lock'])
    }
    t.deepEqual(victims, new Set(['replacement', 'append']))
  })

test('a canceled replacement leaves the old file in use', async (t) => {
  const { directory, path, counts, replaceUnderLoad } = newJournal(t)
  t.like(await replaceUnderLoad(() => true), { left: { message: 'the replacement was canceled' } })
  t.deepEqual(readJournal(path).changes, terms(counts.appended))
  t.deepEqual(fs.readdirSync(directory), ['journal', 'lock'])
})
