/** Tests that a safe design of another system passes at once, or with the flag that its report offers. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { sweep } from '../../Sweep.ts'
import { checkFiles, checkText, RUNS, traceOf } from './RunCheck.ts'

const offeredBy = (report: string) => /pass --accept (\S+)$/m.exec(report)?.[1]

/** Returns the files of a case as it was logged, without its actions, and with one file per server. */
const variantsOf = (name: string): Record<string, Record<string, string>> => {
  const text = readFileSync(`test/check/cases/${name}.ndjson`, 'utf8')
  const [first = '', ...lines] = text.trimEnd().split('\n')
  const header = JSON.parse(first) as TraceHeader
  const fileOf = (id: string) =>
    [
      JSON.stringify({ ...header, order: undefined }),
      ...lines.filter((line) => (JSON.parse(line) as TraceLine).server === id),
      '',
    ].join('\n')
  return {
    'as logged': { run: text },
    'without actions': { run: text.replaceAll(/"action":"\w+",("args":\{.*?\},)?/g, '') },
    'per server': Object.fromEntries(header.servers.map((id) => [id, fileOf(id)])),
  }
}

const BENIGN = {
  'pair-terms/run': 'pair-term-chosen',
  'no-op-for-a-read/run': 'entry-appended',
  'step-down-to-next-term/run': 'stepped-down',
  'safe-election-designs/resigns-on-transfer': 'stepped-down',
}

for (const [name, deviation] of Object.entries(BENIGN))
  for (const [variant, files] of Object.entries(variantsOf(name)))
    test(`${name} passes ${variant}`, async (t) => {
      const { code, stdout } = await checkFiles(files)
      t.is(code, 0, stdout)
      t.regex(stdout, new RegExp(`Benign: .*${deviation}`))
    })

/** The name that the report offers, and the one without actions if it differs. */
const OFFERED: Readonly<Record<string, readonly [string, string?]>> = {
  'safe-election-designs/late-denial-ignored': ['HandleRequestVoteResponse.higher-term-ignored'],
  'safe-election-designs/late-pre-vote': ['HandlePreVoteResponse.campaigned-without-cause'],
  'safe-election-designs/pre-candidate-wins': ['HandleRequestVoteResponse.pre-candidate-elected'],
  'canonical-spec/follower-lowers-commit': ['HandleAppendEntriesRequest.commit-index-lowered'],
  'canonical-spec/leader-lowers-commit': [
    'AdvanceCommitIndex.commit-index-lowered',
    'Server.commit-index-lowered',
  ],
  'canonical-spec/vote-after-timeout': ['Timeout.votedFor-cleared'],
}

for (const [name, [logged, inferred = logged]] of sweep(Object.entries(OFFERED), 2))
  for (const [variant, files] of Object.entries(variantsOf(name)))
    test(`${name} passes ${variant} once the offered name is accepted`, async (t) => {
      const offered = variant === 'without actions' ? inferred : logged
      const { code, stdout } = await checkFiles(files)
      t.deepEqual([code, offeredBy(stdout)], [1, offered], stdout)
      t.like(await checkFiles(files, '--accept', offered), { code: 0 })
    })

test('accepting a late commit does not accept a lowered commitIndex', async (t) => {
  const accept = ['--accept', 'HandleAppendEntriesRequest.commit-index-behind']
  for (const files of Object.values(variantsOf('late-commit-shares-name/late')))
    t.like(await checkFiles(files, ...accept), { code: 0 })
  for (const files of Object.values(variantsOf('late-commit-shares-name/lowered'))) {
    const { code, stdout } = await checkFiles(files, ...accept)
    t.deepEqual([code, offeredBy(stdout)], [1, 'HandleAppendEntriesRequest.commit-index-lowered'])
  }
})

const NAME = 'stepped-down-without-cause'
const IN_TWO_ACTIONS = [
  ...RUNS.conforming,
  { server: 's3', action: 'Restart', state: { currentTerm: 5 } },
  { server: 's1', action: 'ClientRequest', state: { role: 'Follower' } },
]

test('a report offers a suspicious name for each of its actions', async (t) => {
  const { stdout } = await checkText(traceOf(IN_TWO_ACTIONS))
  t.is(offeredBy(stdout), `Restart.${NAME},ClientRequest.${NAME}`)
  t.like(await checkText(traceOf(IN_TWO_ACTIONS), '--accept', NAME), { code: 0 })
})

test('a name that is accepted for one action still fails in another', async (t) => {
  const { code, stdout } = await checkText(traceOf(IN_TWO_ACTIONS, { accept: [`Restart.${NAME}`] }))
  t.deepEqual([code, offeredBy(stdout)], [1, `ClientRequest.${NAME}`])
  t.regex(stdout, /^run\.ndjson:6: conformance: deviates/)
  t.true(stdout.includes(`Accepted: Restart.${NAME}\n`))
})

for (const name of [`Reboot.${NAME}`, `RequestVoteResponse.${NAME}`, `${NAME}:Restart`])
  test(`accepting ${name} is an error that shows the right form`, async (t) => {
    for (const { code, stderr } of [
      await checkText(traceOf(RUNS.conforming), '--accept', name),
      await checkText(traceOf(RUNS.conforming, { accept: [name] })),
    ]) {
      t.is(code, 2)
      t.true(stderr.includes(`expected ${NAME} or ACTION.${NAME}`))
    }
  })
