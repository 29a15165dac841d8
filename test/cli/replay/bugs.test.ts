import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { coreAdapter } from '../../adapter/coreAdapter.ts'
import { faultyCores } from '../../mutants/faultyCores.ts'
import { specIo } from '../specIo.ts'
import { replay, replayOn } from './replayOn.ts'

const correct = { grain: 'step' } as const
const faulty = { ...correct, ...faultyCores.find(({ name }) => name === 'CutsWhatMatches')?.core }

test('each bug gets a row that says affected, not affected, or not tested', async (t) => {
  const { code, stdout } = await replay(
    { ...faulty, options: [] },
    '--bugs',
    'TermGoesBack',
    'CutsWhatMatches',
    'SuffixDropped',
  )
  t.is(code, 1)
  t.deepEqual(stdout.trimEnd().split('\n'), [
    'bug              catalog  section  verdict',
    'TermGoesBack     51       5.1      not affected',
    'CutsWhatMatches  15       5.3      AFFECTED: a duplicated request deletes later entries that the follower has acknowledged (source: zhebrak/raftos#26, PySyncObj 0.3.17; the run duplicates or reorders messages)',
    'SuffixDropped    27       7        not tested: the adapter must support Compaction',
    '3 known bugs: 1 affected, 1 not affected, 1 not tested.',
  ])
})

test('--bugs supports --json, and --save writes the requests and responses', async (t) => {
  const { code, stdout, files } = await replay(
    correct,
    '--bugs',
    'TwoVotesInOneTerm',
    '--json',
    '--save',
    'run',
  )
  t.is(code, 0)
  t.like(JSON.parse(stdout), {
    implementation: { name: 'the core' },
    bugs: [{ name: 'TwoVotesInOneTerm', verdict: 'not affected', inputs: 4, reordered: false }],
  })
  t.regex(
    [...files.values()].at(-1) ?? '',
    /^\{"init".*\n\{"ready".*\n(\{"event".*\n\{"state".*\n){4}$/,
  )
})

test('--bugs is inconclusive if no bug can be tested', async (t) => {
  t.like(await replayOn(() => '{"refused":"no"}', ['--bugs']), { code: 3 })
})

test('if the adapter fails in one test, the other tests still run and the result is inconclusive', async (t) => {
  const respond = coreAdapter(correct)
  const { code, stdout, stderr } = await replayOn(
    (line) => (line.includes('ClientRequest') ? 'panic' : respond(line)),
    ['--bugs', 'TermGoesBack', 'TwoVotesInOneTerm'],
  )
  t.is(code, 3)
  t.regex(
    stdout,
    /TermGoesBack .* not tested: the adapter failed.*\nTwoVotesInOneTerm .* not affected/,
  )
  t.regex(stderr, /the request was .*ClientRequest/)
})

test('--bugs rejects an adapter that fails to start, an unknown bug, and a missing adapter', async (t) => {
  t.like(await replayOn(() => 'panic', ['--bugs']), { code: 2, stdout: '' })
  t.like(await replay(correct, '--bugs', 'Heisenbug'), { code: 2, stdout: '' })
  t.is(await main(['replay', '--bugs'], specIo({}).io), 2)
})
