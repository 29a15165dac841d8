import { readFileSync } from 'node:fs'
import test from 'ava'
import { left } from 'fp-ts/lib/Either.js'
import type { Io } from '../../src/cli/io/Io.ts'
import { main } from '../../src/cli/program.ts'
import { memoryIo } from './memoryIo.ts'

const LAB = 'test/integrations/recorders/lab'
const network = readFileSync(`${LAB}/labrpc/labrpc.go`, 'utf8')
const raft = readFileSync(`${LAB}/raft/raft.go`, 'utf8')
const recorder = readFileSync('integrations/recorders/go/lab/raft_trace.go', 'utf8')
const packaged = Object.fromEntries(
  [
    'lab/raft_trace.go',
    'lab/raft_trace_fields.go',
    'lab/raft_trace_test.go',
    'rafttrace/trace.go',
  ].map((file) => [
    `/package/integrations/recorders/go/${file}`,
    readFileSync(`integrations/recorders/go/${file}`, 'utf8'),
  ]),
)

const initLab = async (
  given: Readonly<Record<string, string>>,
  overrides: Partial<Io> = {},
  ...flags: readonly string[]
) => {
  const { io, stdout, stderr, files } = memoryIo({ ...packaged, ...given }, overrides)
  const code = await main(['init', '--lab', 'mine', ...flags], io)
  return { code, stdout: stdout(), stderr: stderr(), files }
}

const locationOf = (part: string): string =>
  `mine/src/raft1/raft.go:${raft.slice(0, raft.indexOf(part)).split('\n').length}`

test('init --lab installs the recorder in labrpc and prints the lines to change in raft.go', async (t) => {
  const given = { 'mine/src/labrpc/labrpc.go': network, 'mine/src/raft1/raft.go': raft }
  const { code, stdout, stderr, files } = await initLab(given)
  t.deepEqual([code, stderr], [0, ''])
  t.is(files.get('mine/src/labrpc/raft_trace.go'), recorder)
  t.true(files.has('mine/src/labrpc/raft_trace_fields.go'))
  t.is(files.get('mine/src/raft1/raft.go'), raft)
  const changed = files.get('mine/src/labrpc/labrpc.go')?.split('\n') ?? []
  t.deepEqual(
    changed.filter((line, k) => line !== network.split('\n')[k]),
    [
      'func makeNetwork() *Network {',
      'func makeService(receiver interface{}) *Service {',
      'func (rn *Network) deleteServer(name interface{}) {',
      'func (e *ClientEnd) call(method string, args interface{}, reply interface{}) bool {',
    ],
  )
  t.true(
    stdout.includes(
      `\n  ${locationOf('sync.Mutex')}: declare mu as labrpc.Mutex instead of sync.Mutex\n`,
    ),
  )
  t.true(stdout.includes(`\n  ${locationOf('go rf.ticker()')}: call rf.mu.Record(rf) in Make, `))
})

test('init --lab adapts the package name and import path of the copied files to the lab', async (t) => {
  const { files } = await initLab({
    'mine/labrpc/labrpc.go': network,
    'mine/raft/raft.go': raft.replace('"lab/labrpc"', '"6.5840/labrpc"'),
  })
  t.regex(files.get('mine/labrpc/raft_trace_base.go') ?? '', /^package labrpc$/m)
  t.regex(files.get('mine/raft/raft_trace_test.go') ?? '', /^\t"6.5840\/labrpc"$/m)
})

test('running init --lab again changes nothing and keeps edits to the recorder', async (t) => {
  const once = await initLab({ 'mine/labrpc/labrpc.go': network, 'mine/raft/raft.go': raft })
  const edited = {
    ...Object.fromEntries(once.files),
    'mine/labrpc/raft_trace.go': `${recorder}// edited\n`,
    'mine/raft/raft.go': 'mu labrpc.Mutex; rf.mu.Record(rf)',
  }
  const { code, stdout, files } = await initLab(edited, {}, '--json')
  t.is(code, 0)
  t.deepEqual(Object.fromEntries(files), edited)
  t.like(JSON.parse(stdout), { wrote: [], change: [] })
})

test('init --lab prints the documented command, which uses make if the servers are a separate program', async (t) => {
  const page = readFileSync('docs/check/mit-labs.md', 'utf8')
  const [goTest, make] = page.match(/^RAFT_TRACE=.*/gm) ?? []
  const labs = { 'mine/src/labrpc/labrpc.go': network, 'mine/src/raft1/raft.go': raft }
  const earlier = await initLab(labs)
  t.true(earlier.stdout.includes(`\n  (cd mine/src/raft1 && ${goTest})\n`), earlier.stdout)
  const { stdout } = await initLab({ ...labs, 'mine/src/main/raft1d.go': 'package main' })
  t.true(stdout.includes(`\n  (cd mine/src && ${make})\n`), stdout)
  t.true(stdout.endsWith(' check mine/src/raft1/traces\n'), stdout)
})

test('init --lab places the Record call after readPersist', async (t) => {
  const early = 'func Make() {\n\tgo rf.replicator()\n\trf.readPersist(state)\n\tgo rf.ticker()\n}'
  const { stdout } = await initLab({ 'mine/labrpc/labrpc.go': network, 'mine/raft/raft.go': early })
  t.true(stdout.includes('raft.go:4: call rf.mu.Record(rf)'))
})

test('init --lab prints the required changes even if raft.go does not exist', async (t) => {
  const { code, stdout } = await initLab({ 'mine/labrpc/labrpc.go': network })
  t.is(code, 0)
  t.true(stdout.includes('\n  raft.go: declare mu as labrpc.Mutex instead of sync.Mutex\n'))
})

test('init --lab rejects a missing or unrecognized labrpc.go', async (t) => {
  t.like(await initLab({}), {
    code: 2,
    stderr:
      'mine: cannot find src/labrpc/labrpc.go or labrpc/labrpc.go; specify the root directory of the labs\n',
  })
  const other = { 'mine/labrpc/labrpc.go': network.replace('MakeService', 'NewService') }
  const { code, stderr, files } = await initLab(other)
  t.is(code, 2)
  t.true(stderr.startsWith('mine/labrpc/labrpc.go: cannot find "func MakeService(...", expected '))
  t.is(files.get('mine/labrpc/labrpc.go'), other['mine/labrpc/labrpc.go'])
  t.is(files.size, Object.keys(packaged).length + 1)
})

test('init --lab leaves labrpc.go unchanged if a write fails', async (t) => {
  const full = () => Promise.resolve(left({ message: 'the disk is full' }))
  const given = { 'mine/labrpc/labrpc.go': network }
  for (const overrides of [{ createFiles: full }, { writeText: full }]) {
    const { code, stderr, files } = await initLab(given, overrides)
    t.deepEqual([code, stderr], [2, 'the disk is full\n'])
    t.is(files.get('mine/labrpc/labrpc.go'), network)
    t.is(files.size, Object.keys(packaged).length + 1)
  }
})

test('labrpc.go is not patched through a link', async (t) => {
  const realPath = (path: string) => Promise.resolve(path === 'mine' ? '/mine' : '/elsewhere')
  const { io, stderr, files } = memoryIo(
    { ...packaged, 'mine/labrpc/labrpc.go': network },
    { realPath },
  )
  t.is(await main(['init', '--lab', 'mine'], io), 2)
  t.regex(stderr(), /through a symbolic link/)
  t.is(files.get('mine/labrpc/labrpc.go'), network)
})
