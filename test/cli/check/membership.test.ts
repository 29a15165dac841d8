/** Tests rejected membership changes, and `--require` with the rules for membership. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkText } from './RunCheck.ts'

const ONE_CHANGE = readFileSync(
  'test/check/cases/required-rule-never-tested/one-change.ndjson',
  'utf8',
).split('\n')

/** The number of steps after which s1 leads, has committed entry 1, and has appended a change. */
const STEPS = { elected: 3, committed: 7, changing: 8 }

const traceAfter = (moment: keyof typeof STEPS, options: readonly string[], step: object): string =>
  [
    JSON.stringify({ ...(JSON.parse(ONE_CHANGE[0] ?? '') as object), options }),
    ...ONE_CHANGE.slice(1, STEPS[moment] + 1),
    JSON.stringify({ server: 's1', ...step }),
  ].join('\n')

const rejectedJointChange = (moment: keyof typeof STEPS, lastLogIndex: number): string =>
  traceAfter(moment, ['JointConsensus'], {
    action: 'ChangeConfiguration',
    args: { newVoters: ['s1', 's2'] },
    state: { lastLogIndex },
  })

test('a leader may reject a joint change only until it commits in its term', async (t) => {
  t.is((await checkText(rejectedJointChange('elected', 0))).code, 0)
  t.is((await checkText(rejectedJointChange('committed', 1))).code, 1)
})

test('a rejected change must not alter the configuration or the pending entry', async (t) => {
  const configuration = { voters: ['s1'], newVoters: [], learners: [] }
  const codeWith = async (state: object) => {
    const step = { action: 'RemoveServer', args: { j: 's2' }, state: { lastLogIndex: 2, ...state } }
    return (await checkText(traceAfter('changing', ['SingleServerChanges'], step))).code
  }
  t.is(await codeWith({}), 0)
  t.is(await codeWith({ configuration }), 1)
  t.is(await codeWith({ logTail: { from: 2, entries: [{ term: 1, configuration }] } }), 1)
})

test('a requirement that no fault can meet names the unused feature', async (t) => {
  const { code, stdout } = await checkText(
    rejectedJointChange('elected', 0),
    '--require=ChangeAfterOwnCommit',
  )
  t.is(code, 3)
  t.regex(
    stdout,
    /ChangeAfterOwnCommit\n {2}change-on-new-leader needs single-server .*\nrun\.ndjson: safety/,
  )
})

test('a snapshot of the initial voters does not meet SnapshotConfiguration', async (t) => {
  const configuration = { voters: ['s1', 's2', 's3'], newVoters: [], learners: [] }
  const trace = traceAfter('committed', ['SingleServerChanges', 'Compaction'], {
    action: 'TakeSnapshot',
    state: { snapshot: { lastIncludedIndex: 1, lastIncludedTerm: 1, configuration } },
  })
  t.is((await checkText(trace)).code, 0)
  t.is((await checkText(trace, '--require=SnapshotConfiguration')).code, 3)
})
