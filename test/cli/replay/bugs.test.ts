import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { coreAdapter } from '../../adapter/coreAdapter.ts'
import { wrongCores } from '../../mutants/gallery.ts'
import { specIo } from '../specIo.ts'
import { replay, replayOn } from './replayOn.ts'

const right = { grain: 'step' } as const
const wrong = { ...right, ...wrongCores.find(({ name }) => name === 'CutsWhatMatches')?.core }

test('a row each: has not, has it, cannot be tried', async (t) => {
  const { code, stdout } = await replay(
    { ...wrong, options: [] },
    '--bugs',
    'TermGoesBack',
    'CutsWhatMatches',
    'SuffixDropped',
  )
  t.is(code, 1)
  t.deepEqual(stdout.trimEnd().split('\n'), [
    'bug              section  verdict',
    'TermGoesBack     5.1      has not',
    'CutsWhatMatches  5.3      HAS IT: a request that comes again removes the acknowledged entries behind it (as raftos 26, PySyncObj 0.3.17; the run repeats or reorders messages)',
    'SuffixDropped    7        cannot be tried: it takes Compaction',
    'Of 3 known bugs it has 1 and has not 1; 1 cannot be tried.',
  ])
})

test('the same as JSON, and the run as it was said', async (t) => {
  const { code, stdout, files } = await replay(
    right,
    '--bugs',
    'TwoVotesInOneTerm',
    '--json',
    '--save',
    'run',
  )
  t.is(code, 0)
  t.like(JSON.parse(stdout), {
    implementation: { name: 'the core' },
    bugs: [{ name: 'TwoVotesInOneTerm', verdict: 'has not', inputs: 4, reordered: false }],
  })
  t.regex(
    [...files.values()].at(-1) ?? '',
    /^\{"init".*\n\{"ready".*\n(\{"event".*\n\{"state".*\n){4}$/,
  )
})

test('where nothing can be tried, nothing is decided', async (t) => {
  t.like(await replayOn(() => '{"refused":"no"}', ['--bugs']), { code: 3 })
})

test('an adapter that fails in one run is tried for the others, and does not pass', async (t) => {
  const answer = coreAdapter(right)
  const { code, stdout, stderr } = await replayOn(
    (line) => (line.includes('ClientRequest') ? 'panic' : answer(line)),
    ['--bugs', 'TermGoesBack', 'TwoVotesInOneTerm'],
  )
  t.is(code, 3)
  t.regex(
    stdout,
    /TermGoesBack .* cannot be tried: the adapter failed.*\nTwoVotesInOneTerm .* has not/,
  )
  t.regex(stderr, /it was asked .*ClientRequest/)
})

test('an adapter that does not start, none, and a name that is no bug are refused', async (t) => {
  t.like(await replayOn(() => 'panic', ['--bugs']), { code: 2, stdout: '' })
  t.like(await replay(right, '--bugs', 'Heisenbug'), { code: 2, stdout: '' })
  t.is(await main(['replay', '--bugs'], specIo({}).io), 2)
})
