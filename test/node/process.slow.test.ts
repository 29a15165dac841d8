/** Tests how a server depends on its process: its standard error and its working directory. Requires Linux. */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { scratchDirectory } from './Helpers.ts'

const importOf = (names: string, path: string): string =>
  `import { ${names} } from ${JSON.stringify(new URL(path, import.meta.url).href)}`

/** Starts a sole voter with relative paths. The script can make it warn by calling `warn`. */
const PRELUDE = `
  ${importOf('createJournal, startNode', '../../src/node/Node.js')}
  ${importOf('counter', '../raft/counter.js')}
  ${importOf('memoryNetwork, onLeader', './Helpers.js')}
  let warn
  const listen = async (listener) => void (warn = listener.warn)
  const transport = { ...memoryNetwork().transport('s1'), listen }
  createJournal('data', { cluster: 'c', id: 's1', initialVoters: ['s1'] })
  const paths = { storage: 'data', trace: 'trace' }
  const node = await startNode({ id: 's1', machine: counter, transport, ...paths, electionTimeoutMs: 10, snapshotEvery: 2 })
  const propose = () => onLeader([node], ({ propose }) => propose(1))
`

const run = (cwd: string, script: string, shell = '') => {
  const source = `${PRELUDE}\n${script}\nawait propose()\nawait node.stop()\nconsole.log('survived')`
  const args = [
    '-c',
    `timeout 600 "$0" --input-type=module -e "$1" ${shell}`,
    process.execPath,
    source,
  ]
  return spawnSync('bash', args, { cwd, encoding: 'utf8' })
}

test('a warning goes to standard error', (t) => {
  const { stdout, stderr } = run(scratchDirectory(t), `warn('a problem')`)
  t.is(stdout, 'survived\n')
  t.regex(stderr, /^s1: a problem$/m)
})

for (const [name, shell] of Object.entries({
  'is on a full disk': '2>/dev/full',
  'is a pipe without a reader': '2>&3 3>&-',
  'is a pipe that is never read': '2>&4',
}))
  test(`a server survives if standard error ${name}`, (t) => {
    // A FIFO that is also open for reading takes no more data once it is full.
    const pipes = '3> >(true) 4<>fifo'
    const cwd = scratchDirectory(t)
    spawnSync('mkfifo', ['fifo'], { cwd })
    const script = `await propose(); for (let k = 0; k < 60; k++) warn(String(k).padEnd(2000))`
    t.is(run(cwd, script, `${pipes} ${shell}`).stdout, 'survived\n')
  })

test('a warning follows the output that the application has queued, even as the process exits', (t) => {
  const script = `
    ${importOf('writeFileSync', 'node:fs')}
    console.error('x'.repeat(1 << 20))
    warn('a problem')
    node.stopped.then(() => writeFileSync('stopped', ''))`
  const reader = 'timeout 600 sh -c "until [ -e stopped ]; do sleep 0.1; done"; tr -s x'
  const { stdout } = run(scratchDirectory(t), script, `2>&1 >/dev/null | (${reader})`)
  t.regex(stdout, /^x\ns1: a problem$/m)
})

test("a lost warning changes nothing about the application's own writes", (t) => {
  const listening = `process.stderr.on('error', () => console.log('failed')); warn('a')`
  t.is(run(scratchDirectory(t), listening, '2>/dev/full').stdout, 'survived\n')
  const writing = `warn('a'); process.stderr.write('b')`
  t.like(run(scratchDirectory(t), writing, '2>/dev/full'), { status: 1, stdout: '' })
})

test('relative paths keep their meaning if the process changes its directory', (t) => {
  const cwd = scratchDirectory(t)
  mkdirSync(join(cwd, 'elsewhere'))
  const script = `
    ${importOf('statSync', 'node:fs')}
    const { ino } = statSync('data/journal')
    process.chdir('elsewhere')
    while (statSync('../data/journal').ino === ino) await propose()`
  t.like(run(cwd, script), { stdout: 'survived\n', status: 0 })
  t.true(existsSync(join(cwd, 'trace', 's1.ndjson')))
  t.deepEqual(readdirSync(join(cwd, 'elsewhere')), [])
})
