/** Edits a small copy of the checkout, and checks that no way of running it uses stale output. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import test, { type ExecutionContext } from 'ava'
import { staleBuild } from '../../src/cli/staleBuild.ts'

const COPIED = [
  'ava.config.js',
  'build/bundle',
  'build/inputs',
  'build/spec',
  'build/src',
  'package-lock.json',
  'package.json',
  'scripts',
  'spec',
  'src',
  'test/prepare.mjs',
  'test/requireBuild.ts',
  'test/setUp.ts',
  'test/setUpSource.ts',
]

const AVA = 'node_modules/ava/entrypoints/cli.js'
const PROGRAM = ['build/src/cli/bin.js', '--version']

/** Returns a copy with new modification times. Its build fails at once, for lack of a tsconfig.json. */
const copyCheckout = (t: ExecutionContext): string => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'raft-conformance-')))
  t.teardown(() => rmSync(root, { recursive: true }))
  const filter = (path: string): boolean => path !== join('spec', 'proof')
  for (const path of COPIED) cpSync(path, join(root, path), { recursive: true, filter })
  mkdirSync(join(root, 'docs/site'), { recursive: true })
  symlinkSync(resolve('node_modules'), join(root, 'node_modules'))
  return root
}

const node = (cwd: string, ...args: readonly string[]) =>
  spawnSync(process.execPath, args, { cwd, encoding: 'utf8' })

test.serial('the compiled program runs only while the sources match the build', (t) => {
  const root = copyCheckout(t)
  t.like(node(root, ...PROGRAM), { status: 0, stderr: '' })
  for (const [file, staleSpec] of [
    ['src/raft/step.ts', false],
    ['src/tla/syntax/Diagnostic.ts', true],
    ['spec/Raft.tla', true],
  ] as const) {
    appendFileSync(join(root, file), '\n')
    const { status, stderr } = node(root, ...PROGRAM)
    t.is(status, 2)
    t.true(stderr.includes(`${file} has changed. Run "npm run build"`), stderr)
    t.is(staleBuild('spec', root) !== null, staleSpec, file)
    writeFileSync(join(root, file), readFileSync(file))
  }
  rmSync(join(root, 'src/cli'), { recursive: true })
  t.like(node(root, ...PROGRAM), { status: 0, stderr: '' }, 'an unpacked package has no src/cli')
})

test.serial(
  '--watch builds again after an edit, and a failed build disables the bundle',
  async (t) => {
    const root = copyCheckout(t)
    const watcher = spawn(process.execPath, ['scripts/run.mjs', 'test', '--watch'], { cwd: root })
    let errors = ''
    watcher.stderr.on('data', (chunk) => (errors += String(chunk)))
    const closed = once(watcher, 'close')
    const lines = createInterface(watcher.stdout)[Symbol.asyncIterator]()
    await lines.next()
    t.regex(node(root, ...PROGRAM).stderr, /the last build did not finish/)
    t.is(staleBuild('spec', root), null)
    appendFileSync(join(root, 'src/raft/step.ts'), '\n')
    await lines.next()
    watcher.kill()
    await closed
    t.is(errors.match(/The build failed/g)?.length, 2, errors)
  },
)

test.serial('the build runs through a link to the checkout, as in a cached action', (t) => {
  const root = copyCheckout(t)
  symlinkSync(root, join(root, 'linked'))
  const { status, stderr } = node(root, 'linked/scripts/build.mjs')
  t.is(status, 2)
  t.regex(stderr, /^compiling \.\.\.$/m)
})

test.serial('a global installation that would need a build fails, and says what works', (t) => {
  const root = copyCheckout(t)
  rmSync(join(root, 'node_modules'))
  const args = ['install', '--global', '--prefix', join(root, 'global'), '.']
  const { status, stderr } = spawnSync('npm', args, { cwd: root, encoding: 'utf8' })
  t.is(status, 2)
  t.regex(stderr, /Run "npm pack" on the same URL or directory/)
})

test.serial('two first commands install once, even after an interrupted build', async (t) => {
  const root = copyCheckout(t)
  rmSync(join(root, 'node_modules'))
  mkdirSync(join(root, 'build/.locks'))
  writeFileSync(join(root, 'build/.locks', String(node(root, '--version').pid)), '')
  // This npm finishes only after the other command has either begun to wait or started npm too.
  writeFileSync(
    join(root, 'npm.js'),
    `import fs from 'node:fs'
    console.error('npm', ...process.argv.slice(2))
    while (!fs.existsSync('go')) await new Promise((done) => setTimeout(done, 20))
    fs.symlinkSync(${JSON.stringify(resolve('node_modules'))}, 'node_modules')`,
  )
  const env = { ...process.env, NODE_ENV: 'production', npm_execpath: join(root, 'npm.js') }
  const outputs = ['', '']
  await Promise.all(
    outputs.map((_, k) => {
      const child = spawn(process.execPath, ['scripts/build.mjs'], { cwd: root, env })
      child.stderr.on('data', (chunk) => {
        outputs[k] = `${outputs[k] ?? ''}${String(chunk)}`
        if (!outputs.includes('')) writeFileSync(join(root, 'go'), '')
      })
      return once(child, 'close')
    }),
  )
  const output = outputs.join('')
  t.deepEqual([...(output.match(/^npm .*/gm) ?? [])], ['npm ci --include=dev --ignore-scripts'])
  t.regex(output, /waiting for the build in process/)
  t.is(output.match(/^compiling \.\.\.$/gm)?.length, 2, output)
})

test.serial('npm start needs no test tools and checks no types, but a later build does', (t) => {
  const root = copyCheckout(t)
  for (const path of ['build', 'node_modules']) rmSync(join(root, path), { recursive: true })
  for (const path of ['.npmrc', 'integrations/runners', 'traces/examples', 'tsconfig.json'])
    cpSync(path, join(root, path), { recursive: true })
  appendFileSync(join(root, 'src/raft/Raft.ts'), "export const wrong: number = 'text'\n")
  const run = (...args: readonly string[]) => node(root, 'scripts/run.mjs', ...args)

  const started = run('start', '--help')
  t.is(started.status, 0, started.stderr)
  const npx = ['--cache', join(root, 'cache'), 'raft-conformance', '--version']
  t.like(spawnSync('npx', npx, { cwd: root }), { status: 0 })
  t.false(existsSync(join(root, AVA)))
  t.like(run('start', '--help'), { status: 0, stderr: '' }, 'the second start builds nothing')

  rmSync(join(root, 'build/src/raft/Log.js'))
  t.like(run('start', '--help'), { status: 0 }, 'a missing output is built again')

  // An `npm start` that is still running would crash if its packages were deleted.
  const marker = join(root, 'node_modules/fp-ts/marker')
  writeFileSync(marker, '')
  const packed = spawnSync('npm', ['pack', '--dry-run'], { cwd: root, encoding: 'utf8' })
  t.is(packed.status, 2)
  t.regex(packed.stderr, /src\/raft\/Raft\.ts.*TS2322/)
  t.true(existsSync(join(root, AVA)) && existsSync(marker))
  t.regex(run('format', '--version').stdout, /^\d+\.\d+/)

  rmSync(join(root, 'integrations/runners/typescript/difference.ts'))
  const broken = run('start', '--help')
  t.is(broken.status, 2, 'the output of a deleted source does not run')
  t.regex(broken.stderr, /^scripts\/start\/Vectors\.ts.*Cannot find module/m)
})

test.serial('ava runs the edited source, or says why it cannot', (t) => {
  const root = copyCheckout(t)
  appendFileSync(join(root, 'src/raft/Raft.ts'), 'export const edited: boolean = true\n')
  writeFileSync(
    join(root, 'test/a.test.ts'),
    `import test from 'ava'
    import { edited } from 'raft-conformance'
    test('sees the edit', (t) => t.true(edited))`,
  )
  const ava = (): string => node(root, AVA, 'test/a.test.ts').stdout
  if (Reflect.get(process.features, 'typescript')) {
    t.regex(ava(), /1 test passed/)
    appendFileSync(join(root, 'spec/Raft.tla'), '\n')
    t.regex(ava(), /Raft.tla has changed/)
    t.regex(node(root, 'src/cli/bin.ts', '--version').stderr, /Raft.tla has changed/)
    rmSync(join(root, 'build'), { recursive: true })
    t.regex(ava(), /build\/spec is missing/)
  } else {
    t.regex(ava(), /Node [\d.]+ cannot run tests from source/)
  }
})
