import { spawnSync } from 'node:child_process'
import test from 'ava'
import { requireBuild } from '../requireBuild.ts'
import { sweep } from '../Sweep.ts'

requireBuild('bundle')

const node = (...args: readonly string[]) => {
  const env = { ...process.env, NODE_V8_COVERAGE: '', GITHUB_ACTIONS: '' }
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', env })
  return { status, stderr, stdout: stdout.replace(/[\d,]+ lines\/s|\(.* peak memory .*/, '') }
}

for (const [status, ...args] of sweep(
  [
    [1, 'check', 'traces/examples/old-term-committed.ndjson'],
    [1, 'explore', 'test/tla/explore/models/Jugs.cfg'],
    [0, 'help', 'conform'],
  ] as const,
  1,
))
  test(`${args.join(' ')}: the bundle and the unbundled modules print the same output`, (t) => {
    const bundled = node('build/src/cli/bin.js', ...args)
    t.like(bundled, { status, stderr: '' })
    t.deepEqual(bundled, node('build/src/cli/bin.js', ...args, '--debug'))
  })

for (const [thread, setUp] of [
  ['main', ''],
  ['worker', 'setV8Flags()'],
])
  test(`V8 accepts the code cache that the build created for the ${thread} thread`, (t) => {
    const program = `import { loadBundle } from './build/src/cli/Bundled.js'
import { setV8Flags } from './build/src/cli/V8Flags.js'
${setUp}
process.stdout.write(String(loadBundle('${thread}').script.cachedDataRejected))`
    const hint = 'If another version of Node made the build, run "npm run build".'
    t.is(node('--input-type=module', '--eval', program).stdout, 'false', hint)
  })
