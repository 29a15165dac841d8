import { spawnSync } from 'node:child_process'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { ExecutionContext } from 'ava'
import test from 'ava'
import type { Either } from 'fp-ts/lib/Either.js'
import { nodeIo } from '../../../src/cli/io/nodeIo.ts'
import type { Problem } from '../../../src/cli/Problem.ts'
import { TEST_TIMEOUT_MS } from '../../Timeout.ts'
import { runnableUrl } from '../../../src/cli/io/PackagePaths.ts'

const directory = (t: ExecutionContext): string => {
  const path = mkdtempSync(join(tmpdir(), 'raft-conformance-'))
  t.teardown(() => {
    rmSync(path, { recursive: true })
  })
  return path
}

const io = nodeIo()

const assertFails = (
  t: ExecutionContext,
  result: Either<Problem, unknown>,
  message: RegExp,
): void => {
  if (result._tag === 'Right') t.fail('expected the operation to fail')
  else t.regex(result.left.message, message)
}

const assertSucceeds = <A>(t: ExecutionContext, result: Either<Problem, A>): A => {
  if (result._tag === 'Left') throw new Error(`the operation failed: ${result.left.message}`)
  t.pass()
  return result.right
}

test('the package root contains package.json', async (t) => {
  t.true(await io.isFile(join(io.packageRoot, 'package.json')))
})

test('a missing file, a directory, and a path through a file each have their own error', async (t) => {
  const root = directory(t)
  writeFileSync(join(root, 'plain'), 'x')
  for (const read of [io.readText, io.openFile]) {
    assertFails(t, await read(join(root, 'none')), /no such file/)
    assertFails(t, await read(root), /is a directory, expected a file/)
    assertFails(t, await read(join(root, 'plain', 'below')), /is a file, not a directory/)
  }
  assertFails(t, await io.listDirectory(join(root, 'none')), /no such file or directory/)
  t.false(await io.isFile(root))
  t.false(await io.isFile(join(root, 'none')))
})

test('invalid UTF-8 is reported with its line number', async (t) => {
  const file = join(directory(t), 'binary')
  writeFileSync(file, new Uint8Array([0x61, 0x0a, 0x62, 0xff, 0x0a]))
  t.like(await io.readText(file), { left: { file, line: 2 } })
  assertFails(t, await io.readText(file), /^invalid UTF-8/)
})

test('multibyte text is read correctly, both at once and in chunks', async (t) => {
  const file = join(directory(t), 'text')
  const text = 'a€😀\n'.repeat(100_000)
  writeFileSync(file, text)
  t.true(assertSucceeds(t, await io.readText(file)) === text)
  const chunks: Uint8Array[] = []
  for await (const chunk of assertSucceeds(t, await io.openFile(file))) chunks.push(chunk)
  t.true(chunks.length > 1)
  t.true(Buffer.concat(chunks).toString() === text)
})

test('directory entries are sorted', async (t) => {
  const root = directory(t)
  for (const name of ['b', 'a', 'c']) writeFileSync(join(root, name), '')
  t.deepEqual(assertSucceeds(t, await io.listDirectory(root)), ['a', 'b', 'c'])
})

test('the new contents of a file are not visible until they are committed', async (t) => {
  const root = directory(t)
  const file = join(root, 'out')
  writeFileSync(file, 'old')
  const sink = assertSucceeds(t, await io.createText(file))
  await sink.write('new ')
  await sink.write('text')
  t.is(readFileSync(file, 'utf8'), 'old')
  assertSucceeds(t, await sink.commit())
  t.is(readFileSync(file, 'utf8'), 'new text')
  t.deepEqual(readdirSync(root), ['out'])
})

test('discarding a write leaves no file', async (t) => {
  const root = directory(t)
  const sink = assertSucceeds(t, await io.createText(join(root, 'out')))
  await sink.write('half')
  await sink.discard()
  t.deepEqual(readdirSync(root), [])
})

test('an output that is a symbolic link is rejected, whatever its target', async (t) => {
  const root = directory(t)
  writeFileSync(join(root, 'file'), 'old')
  for (const [k, target] of ['file', 'missing', '/dev/null'].entries()) {
    const link = join(root, `link${k}`)
    symlinkSync(target, link)
    assertFails(t, await io.writeText(link, 'new'), /is a symbolic link/)
    assertFails(t, await io.clearOutput(link), /is a symbolic link/)
  }
  t.is(readFileSync(join(root, 'file'), 'utf8'), 'old')
})

test('the name of a temporary file cannot be used again for a link', async (t) => {
  const root = directory(t)
  const sink = assertSucceeds(t, await io.createText(join(root, 'out')))
  const [temporary = ''] = readdirSync(root)
  await sink.discard()
  writeFileSync(join(root, 'victim'), 'precious')
  symlinkSync('victim', join(root, temporary))
  assertSucceeds(t, await io.writeText(join(root, 'out'), 'new'))
  t.is(readFileSync(join(root, 'victim'), 'utf8'), 'precious')
})

test('new files may go into a linked directory, but not through a link within it', async (t) => {
  const [root, elsewhere] = [directory(t), directory(t)]
  const link = join(root, 'link')
  symlinkSync(elsewhere, link)
  const texts = new Map([[join(link, 'runs', 'a'), 'text']])
  assertFails(t, await io.createFiles(texts, root), /is a symbolic link/)
  t.deepEqual(readdirSync(elsewhere), [])
  assertSucceeds(t, await io.createFiles(texts, link))
})

test('writing to a device does not replace the device', async (t) => {
  assertSucceeds(t, await io.writeText('/dev/null', 'gone'))
  t.false(await io.isFile('/dev/null'))
  const sink = assertSucceeds(t, await io.createText('/dev/null'))
  await sink.discard()
  t.false(await io.isFile('/dev/null'))
})

test('an unwritable path is rejected when the file is opened', async (t) => {
  const root = directory(t)
  assertFails(t, await io.createText(root), /is a directory, expected a file/)
  assertFails(t, await io.writeText(join(root, 'none', 'out'), 'x'), /no such file or directory/)
})

test('a commit fails and removes the temporary file if the target has become a directory', async (t) => {
  const root = directory(t)
  const sink = assertSucceeds(t, await io.createText(join(root, 'out')))
  mkdirSync(join(root, 'out', 'in the way'), { recursive: true })
  assertFails(t, await sink.commit(), /is a directory|operating system error/)
  t.deepEqual(readdirSync(root), ['out'])
})

const moduleAt = (name: string): string => JSON.stringify(runnableUrl(`src/cli/io/${name}`).href)

const runScript = (cwd: string, body: string) =>
  spawnSync(process.execPath, ['--input-type=module', '-e', body], {
    cwd,
    encoding: 'utf8',
    timeout: TEST_TIMEOUT_MS,
  })

for (const [signal, status] of [
  ['SIGINT', 130],
  ['SIGTERM', 143],
] as const)
  test(`${signal} during a write removes the temporary file`, (t) => {
    const root = directory(t)
    const ended = runScript(
      root,
      `const { nodeIo } = await import(${moduleAt('nodeIo.ts')})
       const sink = await nodeIo().createText('out')
       await sink.right.write('half')
       process.kill(process.pid, '${signal}')
       setTimeout(() => console.log('still here'), 120000)`,
    )
    t.deepEqual([ended.status, ended.stdout], [status, ''])
    t.deepEqual(readdirSync(root), [])
  })

test('an interrupt removes the new files, but not those of another process', (t) => {
  const root = directory(t)
  const ended = runScript(
    root,
    `const { nodeIo } = await import(${moduleAt('nodeIo.ts')})
     const { writeFileSync } = await import('node:fs')
     function* endlessFiles() {
       for (let k = 0; ; k++) {
         if (k === 2) writeFileSync('out/other', '')
         if (k === 3) process.kill(process.pid, 'SIGINT')
         yield ['out/runs/new/' + k, 'text']
       }
     }
     await nodeIo().createFiles(endlessFiles(), 'out')`,
  )
  t.is(ended.status, 130)
  t.deepEqual(readdirSync(join(root, 'out')), ['other'])
})

test('the program exits silently when its output pipe is closed', (t) => {
  const root = directory(t)
  const script = join(root, 'run.mjs')
  writeFileSync(
    script,
    `const { exitOnWriteErrors, nodeIo } = await import(${moduleAt('nodeIo.ts')})
     exitOnWriteErrors()
     const io = nodeIo()
     for (let n = 0; n < 100000; n++) await io.stdout(['line'])`,
  )
  chmodSync(script, 0o644)
  const ended = spawnSync('sh', ['-c', `"${process.execPath}" run.mjs | head -n 1`], {
    cwd: root,
    encoding: 'utf8',
    timeout: TEST_TIMEOUT_MS,
  })
  t.deepEqual([ended.stdout, ended.stderr], ['line\n', ''])
})

test('the path - reads standard input', (t) => {
  const root = directory(t)
  const body = `const { nodeIo } = await import(${moduleAt('nodeIo.ts')})
     const io = nodeIo()
     const text = await io.readText('-')
     await io.stdout([JSON.stringify(text)])`
  const ended = spawnSync(process.execPath, ['--input-type=module', '-e', body], {
    cwd: root,
    encoding: 'utf8',
    input: 'a\nb',
    timeout: TEST_TIMEOUT_MS,
  })
  t.deepEqual(JSON.parse(ended.stdout), { _tag: 'Right', right: 'a\nb' })
})

/** /dev/full, on which every write fails with ENOSPC, is not available on all systems. */
if (existsSync('/dev/full'))
  test('writeText returns a problem if the device is full', async (t) => {
    assertFails(t, await io.writeText('/dev/full', 'text'), /^no space left on device/)
  })

test('a failed write keeps the old file and leaves no temporary file', (t) => {
  const cwd = directory(t)
  const bin = fileURLToPath(runnableUrl('src/cli/bin.ts'))
  const old = spawnSync(process.execPath, [bin, 'simulate', '--steps', '1']).stdout.toString()
  writeFileSync(join(cwd, 'run.ndjson'), old)
  // The limit on the size of files makes the write fail with EFBIG. It would truncate coverage data too.
  const script =
    'unset NODE_V8_COVERAGE; ulimit -f 1; exec "$0" "$1" simulate --steps 50 --out run.ndjson'
  const { status, stderr } = spawnSync('sh', ['-c', script, process.execPath, bin], {
    cwd,
    encoding: 'utf8',
  })
  t.deepEqual([status, stderr], [2, 'run.ndjson: operating system error EFBIG\n'])
  t.deepEqual(readdirSync(cwd), ['run.ndjson'])
  t.regex(old, /^\{"format"/)
  t.is(readFileSync(join(cwd, 'run.ndjson'), 'utf8'), old)
})

test('realPath resolves symbolic links, even to the directory of a new file', async (t) => {
  const root = await io.realPath(directory(t))
  writeFileSync(join(root, 'old'), '')
  symlinkSync('old', join(root, 'file'))
  symlinkSync('.', join(root, 'directory'))
  t.is(await io.realPath(join(root, 'file')), join(root, 'old'))
  t.is(await io.realPath(join(root, 'directory/new')), join(root, 'new'))
  t.is(await io.realPath(join(root, 'missing/new')), join(root, 'missing/new'))
})
