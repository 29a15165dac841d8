/** Fills in the TypeScript skeleton with a textbook Raft, compiles it, and runs `fuzz` on it. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { run, withTemporaryDirectory } from '../../scripts/running/Process.ts'
import { nightlyOr } from '../Sweep.ts'

const SKELETON = 'integrations/adapters/typescript'
const TSC_FLAGS =
  '--ignoreConfig --strict --skipLibCheck --target es2025 --module nodenext --types node'
const RUNS = String(nightlyOr(10, 3))
const TEXTBOOK = readFileSync('test/integrations/textbook/createServer.ts.in', 'utf8')

/** Compiles the skeleton with `code` in place of its createServer. Returns the path of the program. */
const compile = async (t: ExecutionContext, directory: string, code: string): Promise<string> => {
  const source = readFileSync(join(SKELETON, 'adapter.ts'), 'utf8')
    .replace('FILLED_IN = false', 'FILLED_IN = true')
    .replace('OPTIONS: readonly string[] = [', "$&'PreVote'")
    .replace(/^const createServer = .*?^}$/ms, () => code)
  writeFileSync(join(directory, 'adapter.ts'), source)
  copyFileSync(join(SKELETON, 'package.json'), join(directory, 'package.json'))
  const { status, output } = await run(process.execPath, [
    'node_modules/typescript-7/bin/tsc',
    ...TSC_FLAGS.split(' '),
    '--typeRoots',
    resolve('node_modules/@types'),
    join(directory, 'adapter.ts'),
  ])
  t.is(status, 0, output)
  return join(directory, 'adapter.js')
}

const fuzz = (t: ExecutionContext, code: string, ...flags: readonly string[]) =>
  withTemporaryDirectory(async (directory) => {
    const adapter = `'${process.execPath}' '${await compile(t, directory, code)}'`
    const options = ['--adapter', adapter, '--save', directory, '--response-timeout', '600']
    return run(process.execPath, ['build/src/cli/bin.js', 'fuzz', ...options, ...flags])
  })

test.serial('a Raft with pre-votes that reports its variables as they are passes', async (t) => {
  const { status, output } = await fuzz(t, TEXTBOOK, '--runs', RUNS, '--verbose')
  t.is(status, 0, output)
  t.regex(output, /options +PreVote/)
})

test.serial('so does one that never trusts a leader, with the same list of actions', async (t) => {
  const code = TEXTBOOK.replace(' && !hearsFromLeader', '')
  t.not(code, TEXTBOOK)
  const { status, output } = await fuzz(t, code, '--runs', RUNS)
  t.is(status, 0, output)
})

const BUGS = {
  'its votes into a new election': ['s.votesGranted = []', /violates ElectionQuorum/],
  'its matchIndex into a new term': ['s.matchIndex = everyServer(0)', /matchIndex-higher/],
} as const

for (const [name, [reset, finding]] of Object.entries(BUGS))
  test.serial(`that Raft fails if it carries ${name}`, async (t) => {
    const code = TEXTBOOK.replace(reset, '')
    const { status, output } = await fuzz(t, code, '--fail-fast', 'traces/golden')
    t.is(status, 1, output)
    t.regex(output, finding)
  })

test.serial('a leader that ignores its election timer is told to start it again', async (t) => {
  const code = TEXTBOOK.replace("host.stopTimer('election')", '')
    .replace('timeout: () => {', "$& if (s.role === 'Leader') return;")
    .replace(/(host\.stopTimer\('heartbeat'\))\s+host\.startTimer\('election'\)/, '$1')
  // The search rarely fires a leader's election timer, so it may need many runs.
  const { status, output } = await fuzz(t, code, '--only', 'search', '--runs', '500', '--fail-fast')
  t.is(status, 1, output)
  t.regex(output, /no pending election timer[^]*start it again even if the server ignored it/)
  t.notRegex(output, /deterministic/)
})

const OTHER_DESIGNS = `
const createServer = (id: string, _cluster: Cluster, host: Host): Server => {
  const common = { source: id, dest: 's2', term: 1 }
  const heartbeat: Message = { ...common, type: 'AppendEntriesRequest', entries: [], leaderCommit: 0 }
  const receive = async (_message: Message): Promise<void> =>
    host.send({ ...common, type: 'AppendEntriesResponse', success: true })
  return {
    ...(stub('the other functions') as Server),
    heartbeat: () => host.send(heartbeat),
    receive,
    state: () => ({ configuration: { voters: [id], learners: ['s2'] } }),
  }
}`

test.serial('the types allow learners, separate heartbeats and no matchIndex', (t) =>
  withTemporaryDirectory(async (directory) => void (await compile(t, directory, OTHER_DESIGNS))),
)
