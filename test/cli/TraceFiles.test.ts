import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { withTemporaryDirectory } from '../../scripts/running/Process.ts'
import { nodeIo } from '../../src/cli/io/nodeIo.ts'
import { expandDirectories } from '../../src/cli/TraceFiles.ts'
import { memoryIo } from './memoryIo.ts'

test('a directory stands for each trace under it exactly once', (t) =>
  withTemporaryDirectory(async (root) => {
    const traces = ['suite/a/b/s1.ndjson', 'suite/run2/s1.ndjson', 'suite/run10/s1.jsonl']
    const stray = [
      'suite/notes.txt',
      'suite/run2/._s1.ndjson',
      'suite/.tmp/s1.ndjson',
      'outside.ndjson',
    ]
    for (const file of [...traces, ...stray, 'other/s1.ndjson']) {
      mkdirSync(dirname(join(root, file)), { recursive: true })
      writeFileSync(join(root, file), '')
    }
    mkdirSync(join(root, 'suite/run2/leaders/1-s1'), { recursive: true })
    const links = {
      'suite/latest': 'suite/run10',
      'suite/up': '.',
      'suite/linked': 'other',
      'other/back': 'suite',
    }
    for (const [link, target] of Object.entries(links))
      symlinkSync(join(root, target), join(root, link), 'junction')
    const memory = memoryIo()
    const io = { ...nodeIo(), stderr: memory.io.stderr }
    t.deepEqual(
      await expandDirectories(io, [`${root}/suite/`]),
      E.right([...traces, 'suite/linked/s1.ndjson'].map((file) => `${root}/${file}`)),
    )
    t.deepEqual(memory.stderr().replaceAll(`${root}/`, '').trimEnd().split('\n'), [
      'suite/.tmp: ignored because of its name; to check it, pass it as an argument',
      'suite/up: ignored because it links to a directory that contains it',
      'suite/run2/._s1.ndjson: ignored because of its name; to check it, pass it as an argument',
      'suite/: ignored 1 file without the extension .ndjson or .jsonl',
    ])
  }))

test('an entry that cannot be examined is a problem', (t) =>
  withTemporaryDirectory(async (root) => {
    writeFileSync(join(root, 'run.ndjson'), '')
    symlinkSync(join(root, 'missing'), join(root, 'dangling'), 'junction')
    t.like(await expandDirectories(nodeIo(), [root]), { left: { file: `${root}/dangling` } })
  }))

test('a directory without traces is a problem', async (t) => {
  const { io } = memoryIo({ 'suite/run1/notes.txt': '' })
  t.like(await expandDirectories(io, ['suite']), { left: { file: 'suite' } })
})

test('a subdirectory that cannot be read is a problem', async (t) => {
  const { io } = memoryIo({ 'suite/1/s1.ndjson': '', 'suite/2/s1.ndjson': '' })
  const denied = E.left({ file: 'suite/2', message: 'permission denied' })
  const listDirectory = (path: string) =>
    path === 'suite/2' ? Promise.resolve(denied) : io.listDirectory(path)
  t.deepEqual(await expandDirectories({ ...io, listDirectory }, ['suite']), denied)
})
