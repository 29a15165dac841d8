/**
 * The way of somebody who has never seen this project: an empty folder, the packed package, and what
 * README and examples say, word for word.
 */
import { spawnSync } from 'node:child_process'
import {
  copyFileSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import test from 'ava'
import { commandsBelow } from '../scripts/pages/Page.ts'
import { PATIENCE_MS } from './patience.ts'

const [install = '', ...commands] = commandsBelow(
  readFileSync('README.md', 'utf8'),
  '## Check your own Raft',
)

/** Runs a command as a shell in that folder would; what it says, and how it ends. */
const runIn = (folder: string, command: string) => {
  const { status, signal, stdout, stderr } = spawnSync('sh', ['-c', command], {
    cwd: folder,
    encoding: 'utf8',
    // Without coverage: what runs there is not what is measured here.
    env: { ...process.env, NODE_V8_COVERAGE: '', npm_config_prefer_offline: 'true' },
    timeout: PATIENCE_MS,
  })
  const end = signal === null ? `${command}: ${status}` : `${command}: ended by ${signal}`
  return { end, stdout, said: `${stdout}${stderr}` }
}

/** The steps of the workflow that `init` has written. */
const stepsOfWorkflow = (folder: string): readonly string[] => {
  const text = readFileSync(join(folder, '.github/workflows/raft-conformance.yml'), 'utf8')
  return [...text.matchAll(/^ +- run: (.+)$/gm)].map(([, step = '']) => step)
}

const folder = mkdtempSync(join(tmpdir(), 'raft-conformance-'))

test.before((t) => {
  // The build stands: these tests run in it.
  const packed = runIn('.', `npm pack --ignore-scripts --pack-destination '${folder}'`)
  t.regex(packed.end, /: 0$/, packed.said)
  const installed = runIn(folder, install)
  t.is(installed.end, 'npm install --save-dev ./raft-conformance-*.tgz: 0', installed.said)
})

test.after.always(() => {
  rmSync(folder, { recursive: true })
})

test('the README leads to the bug of a toy, by its name', (t) => {
  const python = spawnSync('python3', ['--version'])
  t.is(python.status, 0, 'python3 cannot be run, and the toy is written in it; install Python 3')
  const answers = commands.map((command) => runIn(folder, command))
  const last = answers.pop()
  for (const { end, said } of answers) t.regex(end, /: 0$/, said)
  t.is(last?.end, 'npx raft-conformance check bug.ndjson: 1', last?.said)
  t.regex(last?.stdout ?? '', /TermAt\(i, N\) = currentTerm\[i\] is false \(section .*5\.4\.2/)

  const steps = stepsOfWorkflow(folder)
  t.is(steps.length, 2)
  for (const { end, said } of steps.map((step) => runIn(folder, step))) t.regex(end, /: 0$/, said)
  t.deepEqual(readdirSync(join(folder, 'raft-traces')), ['sample.ndjson', 'toy.ndjson'])
})

test('the example of a host runs there, and loses no entry when a leader crashes', (t) => {
  copyFileSync('examples/host.mjs', join(folder, 'host.mjs'))
  const { end, stdout, said } = runIn(folder, 'node host.mjs')
  t.is(end, 'node host.mjs: 0', said)
  const [, afterwards = ''] = stdout.split('s1 is back\n')
  for (const id of ['s1', 's3'])
    t.true(afterwards.includes(`${id} applies x\n${id} applies y\n`), stdout)
})

test('whoever writes TypeScript finds the types of each entry', (t) => {
  const { exports } = JSON.parse(readFileSync('package.json', 'utf8')) as { exports: object }
  const entries = Object.entries(exports).filter(([, target]) => typeof target === 'object')
  const names = entries.map(([entry]) => entry.replace(/^\./, 'raft-conformance'))
  t.true(names.includes('raft-conformance/check'))
  const program = names.map((name, k) => `export * as entry${k} from '${name}'\n`).join('')
  writeFileSync(join(folder, 'program.mts'), program)
  const compiler = `'${process.execPath}' '${resolve('node_modules/typescript-7/bin/tsc')}'`
  for (const how of ['node16 --module node16', 'bundler --module esnext']) {
    const options = `--ignoreConfig --strict --noEmit --target es2022 --moduleResolution ${how}`
    const { end, said } = runIn(folder, `${compiler} ${options} program.mts`)
    t.regex(end, /: 0$/, said)
  }
})

test('npm would publish the package as it is, without tests, scripts or source maps', (t) => {
  // No registry is asked, and no cache knows whether this version is out already.
  const alone = `--offline --cache '${join(folder, 'cache')}'`
  const { end, stdout, said } = runIn('.', `npm publish --dry-run --ignore-scripts --json ${alone}`)
  t.regex(end, /: 0$/, said)
  t.notRegex(said, /auto-corrected/)
  const paths = [...stdout.matchAll(/"path": "(.+)"/g)].map(([, path = '']) => path)
  t.true(paths.includes('build/src/cli/bin.js') && paths.includes('LICENSE'))
  t.deepEqual(
    paths.filter((path) =>
      /^build\/(?!src|spec|grammar|bundle)|^(scripts|site)\/|\.map$/.test(path),
    ),
    [],
  )
})
