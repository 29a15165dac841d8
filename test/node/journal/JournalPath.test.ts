/** Changes the path of an open journal, as a deployment or an operator can. */
import fs from 'node:fs'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { readJournal } from '../../../src/node/journal/Journal.ts'
import { createJournal, openJournal, startNode } from '../../../src/node/Node.ts'
import { counter } from '../../raft/counter.ts'
import { ignoreWarning, memoryNetwork, onLeader, scratchDirectory } from '../Helpers.ts'

/** Creates the data directory `release1/data`, and opens it as `current/data`. */
const deploy = (t: ExecutionContext) => {
  const root = scratchDirectory(t)
  const at = (path: string): string => join(root, path)
  const link = (target: string, path = 'current'): void => {
    fs.rmSync(at(path), { force: true })
    fs.symlinkSync(at(target), at(path))
  }
  createJournal(at('release1/data'), { cluster: 'c', id: 's1', initialVoters: ['s1'] })
  link('release1')
  const journal = openJournal(at('current/data'))
  t.teardown(journal.close)
  return { at, link, journal }
}

type Deployment = ReturnType<typeof deploy>

const flipToCopy = ({ at, link }: Deployment): void => {
  fs.cpSync(at('release1'), at('release2'), { recursive: true })
  link('release2')
}

const DELETED = /journal was deleted or replaced .* add one with a new id/
const REPOINTED = /journal is no longer the file that this server opened, .* Restore it/

for (const [name, change, message] of [
  ['a link is repointed to a copy', flipToCopy, REPOINTED],
  ['the file is deleted', ({ at }) => fs.rmSync(at('current/data/journal')), DELETED],
  ['the directory is deleted', ({ at }) => fs.rmSync(at('release1'), { recursive: true }), DELETED],
  [
    'a copy takes its name',
    ({ at }) => {
      fs.copyFileSync(at('current/data/journal'), at('copy'))
      fs.renameSync(at('copy'), at('current/data/journal'))
    },
    DELETED,
  ],
] satisfies [string, (deployment: Deployment) => void, RegExp][])
  test(`a server acknowledges nothing and stops after ${name}`, async (t) => {
    const deployment = deploy(t)
    const node = await startNode({
      id: 's1',
      machine: counter,
      storage: deployment.journal,
      transport: memoryNetwork().transport('s1'),
      electionTimeoutMs: 10,
      trace: '',
      warn: ignoreWarning,
    })
    await onLeader([node], ({ propose }) => propose(1))
    change(deployment)
    const stopped = t.throwsAsync(node.stopped, { message })
    t.true(E.isLeft(await node.propose(1)))
    await stopped
  })

/** Each change returns the data directory's new place. */
const HARMLESS_CHANGES: Record<string, (deployment: Deployment) => string> = {
  'a link is repointed to a release that shares the data': ({ at, link }) => {
    fs.mkdirSync(at('release2'))
    link('release1/data', 'release2/data')
    link('release2')
    return 'release1/data'
  },
  'a link is repointed to an empty data directory': ({ at, link }) => {
    fs.mkdirSync(at('release2/data'), { recursive: true })
    link('release2')
    return 'release1/data'
  },
  'a parent directory is renamed': ({ at }) => {
    fs.renameSync(at('release1'), at('renamed'))
    return 'renamed/data'
  },
}

for (const [name, change] of Object.entries(HARMLESS_CHANGES))
  test(`writes stay in the journal's own directory if ${name}`, async (t) => {
    const deployment = deploy(t)
    const { at, journal } = deployment
    const interrupted = journal.replace([{ currentTerm: 1 }])
    const directory = change(deployment)
    const results = [await interrupted, await journal.replace([{ currentTerm: 1 }])]
    await journal.append([{ currentTerm: 2 }])
    const { changes } = readJournal(at(`${directory}/journal`))
    // Only Linux can find a directory again, so elsewhere a checkpoint may fail.
    const isReplaced = results.every(E.isRight)
    t.true(isReplaced || process.platform !== 'linux')
    t.deepEqual(changes, [...(isReplaced ? [{ currentTerm: 1 }] : []), { currentTerm: 2 }])
    const stray = at('release2/data/journal')
    t.true(
      !fs.existsSync(stray) ||
        fs.realpathSync(stray) === fs.realpathSync(at(`${directory}/journal`)),
    )
  })

test('a checkpoint fails if no path leads to the journal, and appends continue', async (t) => {
  const { at, journal } = deploy(t)
  const interrupted = journal.replace([{ currentTerm: 1 }])
  fs.renameSync(at('release1/data/journal'), at('elsewhere'))
  for (const result of [await interrupted, await journal.replace([{ currentTerm: 1 }])])
    t.regex(E.isLeft(result) ? result.left.message : '', /no longer leads to this server's journal/)
  await journal.append([{ currentTerm: 2 }])
  t.deepEqual(readJournal(at('elsewhere')).changes, [{ currentTerm: 2 }])
  t.false(fs.existsSync(at('current/data/journal')))
})

test('a checkpoint leaves the files of another directory alone', async (t) => {
  const deployment = deploy(t)
  const interrupted = deployment.journal.replace([{ currentTerm: 1 }])
  flipToCopy(deployment)
  const copy = deployment.at('release2/data')
  const contents = () => fs.readdirSync(copy).map((file) => fs.readFileSync(join(copy, file)))
  const before = contents()
  await t.throwsAsync(interrupted, { message: REPOINTED })
  t.deepEqual(contents(), before)
})
