import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import test from 'ava'
import { nodeIo } from '../../src/cli/io/nodeIo.ts'
import { main } from '../../src/cli/program.ts'
import { recorders } from '../../src/cli/recorders.ts'
import { memoryIo } from './memoryIo.ts'

const { createFiles, isFile, packageRoot, readText } = nodeIo()

const init = async (folder: string, ...flags: readonly string[]) => {
  const { io, stdout, stderr } = memoryIo({}, { createFiles, isFile, packageRoot, readText })
  const code = await main(['init', folder, ...flags], io)
  return { code, stdout: stdout(), stderr: stderr() }
}

const emptyFolder = (t: ExecutionContext): string => {
  const folder = mkdtempSync(join(tmpdir(), 'raft-conformance-'))
  t.teardown(() => {
    rmSync(folder, { recursive: true })
  })
  return folder
}

const filesIn = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(folder.length + 1))
    .sort()

test('init writes all that lies in integrations/starter, and names it with the next command', async (t) => {
  const folder = join(emptyFolder(t), 'new')
  const { code, stdout, stderr } = await init(folder)
  t.deepEqual([code, stderr], [0, ''])
  const starter = join(packageRoot, 'integrations/starter')
  t.deepEqual(filesIn(folder), filesIn(starter))
  for (const file of filesIn(folder)) {
    t.is(readFileSync(join(folder, file), 'utf8'), readFileSync(join(starter, file), 'utf8'))
    t.true(stdout.includes(`wrote ${join(folder, file)}: `))
  }
  t.true(stdout.includes(`\n  npx raft-conformance check ${folder}/raft-traces/sample.ndjson\n`))
  t.true(existsSync(stdout.trimEnd().split(' ').at(-1) ?? ''))
})

test('init --json says the same as one document', async (t) => {
  const folder = emptyFolder(t)
  const { stdout } = await init(folder, '--json')
  t.deepEqual(JSON.parse(stdout), {
    wrote: [
      `${folder}/raft-traces/sample.ndjson`,
      `${folder}/.github/workflows/raft-conformance.yml`,
    ],
    next: `npx raft-conformance check ${folder}/raft-traces/sample.ndjson`,
  })
})

test('init never overwrites a file, and writes nothing where one exists', async (t) => {
  const folder = emptyFolder(t)
  const mine = join(folder, '.github/workflows/raft-conformance.yml')
  mkdirSync(join(mine, '..'), { recursive: true })
  writeFileSync(mine, 'mine')
  t.deepEqual(await init(folder), {
    code: 2,
    stdout: '',
    stderr: `${mine}: exists already, and nothing was written; move it away, or name another folder\n`,
  })
  t.is(readFileSync(mine, 'utf8'), 'mine')
  t.deepEqual(readdirSync(folder), ['.github'])
})

test('init refuses a folder that is a file', async (t) => {
  const file = join(emptyFolder(t), 'plain')
  writeFileSync(file, '')
  const { code, stderr } = await init(file)
  t.is(code, 2)
  t.is(
    stderr,
    `${file}/raft-traces/sample.ndjson: a part of the path is a file, not a directory; check the path\n`,
  )
})

for (const [name, { language, files, page }] of Object.entries(recorders))
  test(`init --recorder ${name} copies its files, and names a page that says so`, async (t) => {
    const folder = emptyFolder(t)
    const { code, stdout } = await init(folder, '--recorder', name)
    t.deepEqual([code, filesIn(folder)], [0, files.toSorted()])
    for (const file of files)
      t.deepEqual(
        readFileSync(join(folder, file)),
        readFileSync(join('integrations/recorders', language, file)),
      )
    t.true(stdout.includes(`: ${join(packageRoot, 'docs', page)}\n`))
    t.true(readFileSync(join('docs', page), 'utf8').includes(`init --recorder ${name}`))
    t.true(readFileSync('docs/Recorders.md', 'utf8').includes(`](${page})`))
  })

test('init --recorder --json says the same as one document', async (t) => {
  const folder = emptyFolder(t)
  const { stdout } = await init(folder, '--recorder', 'raft-rs', '--json')
  t.deepEqual(JSON.parse(stdout), {
    wrote: [`${folder}/raft_trace.rs`, `${folder}/raft_rs_trace.rs`],
    page: join(packageRoot, 'docs/RecorderRaftRs.md'),
    next: 'npx raft-conformance check traces/run1/*.ndjson',
  })
})

test('init --recorder writes nothing for an unknown name, with --lab, or where a file exists', async (t) => {
  const folder = emptyFolder(t)
  writeFileSync(join(folder, 'raft_rs_trace.rs'), 'mine')
  for (const [why, ...flags] of [
    [/cobol.*raft-rs/s, 'cobol'],
    [/--lab/, 'pysyncobj', '--lab'],
    [/exists already/, 'raft-rs'],
  ] as const) {
    const { code, stderr } = await init(folder, '--recorder', ...flags)
    t.deepEqual([code, filesIn(folder)], [2, ['raft_rs_trace.rs']])
    t.regex(stderr, why)
  }
})

test('init says so where the package is not whole', async (t) => {
  const { io, stderr } = memoryIo()
  t.is(await main(['init'], io), 2)
  t.regex(stderr(), /^\/package\/integrations\/starter\/\S+: no such file or directory/)
})
