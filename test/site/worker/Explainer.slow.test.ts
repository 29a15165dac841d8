import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { counterpartOf, tokensOf } from '../../../docs/site/playground/CoreSource.ts'
import { decidingConditions } from '../../../docs/site/playground/Decision.ts'
import { mainActionOf, stepActions } from '../../../docs/site/playground/StepActions.ts'
import { createExplainer } from '../../../docs/site/worker/Explainer.ts'
import { parseTypeScript, statementOf } from '../../../scripts/pages/Region.ts'
import { specializeRaft } from '../../../scripts/site/Specialize.ts'
import { hasRule } from '../../../src/mapping/Correspondence.ts'
import { actions, runRule } from '../../../src/raft/Actions.ts'
import { namesOf } from '../../../src/trace/RaftTrace.ts'
import { playerFor } from '../playground/playerFor.ts'

const read = (file: string): string => readFileSync(file, 'utf8')

/** Specializes only to no options and to PreVote. `specialized.slow.test.ts` covers the rest. */
const explain = createExplainer(async (options) =>
  options.every((name) => name === 'PreVote') ? specializeRaft(options) : undefined,
)

/** Explains the action that the rule panel opens at the last step of a scenario. */
const explainLastStep = (commands: string, cluster = 's1 s2 s3') => {
  const [before, after] = playerFor(`cluster ${cluster}\n${commands}`).run.slice(-2)
  const main = before && after && mainActionOf(stepActions(before, after))
  if (main === undefined) throw new Error('the last step has no action')
  return explain(main)
}

const ELECTED = 'timeout s1; deliver'
const S3_BEHIND = `${ELECTED}; client s1 x; drop s1 s3; deliver`

/** A title, a scenario, and the innermost deciding conditions with their values. */
const OUTCOMES: readonly (readonly [string, string, readonly string[], cluster?: string])[] = [
  [
    'a vote denied to a stale log',
    `${S3_BEHIND}; timeout s3; deliver s3 s2`,
    [
      'm.lastLogTerm > LastTerm(i): 0 > 1',
      'm.lastLogTerm = LastTerm(i): 0 = 1',
      'm.lastLogIndex >= Len(log[i]): 0 >= 1',
    ],
  ],
  [
    'a vote denied to a second candidate',
    'timeout s1; timeout s3; deliver s1 s2; deliver s3 s2',
    ['votedFor[i] \\in {Nil, m.source}: "s1" \\in {Nil, "s3"}'],
  ],
  [
    'the rejection of a stale leader',
    `${ELECTED}; timeout s2; heartbeat s1; deliver s1 s2`,
    ['m.term = currentTerm[i]: 1 = 2'],
  ],
  [
    'a failed consistency check',
    `${S3_BEHIND}; timeout s2; exchange s1 s2; deliver s2 s3`,
    ['m.prevLogIndex <= Len(log[i]): 1 <= 0'],
  ],
  [
    'a denied pre-vote',
    `${ELECTED}; timeout s3; deliver s3 s2`,
    ['heardFromLeader[i]'],
    's1 s2 s3 with PreVote',
  ],
  [
    'an entry of an earlier term staying uncommitted',
    `${ELECTED}; client s1 x; drop * *; restart s1; ${ELECTED}`,
    ['TermAt(i, N) = currentTerm[i]: 1 = 2'],
  ],
]

for (const [title, commands, expected, cluster] of OUTCOMES)
  test(`the rule panel expands to the cause of ${title}`, async (t) => {
    const deciding = decidingConditions(await explainLastStep(commands, cluster))
    const innermost = deciding.filter(({ parts }) => parts.length === 0)
    t.deepEqual(
      innermost.map(({ text, values = [] }) => [text, values].flat().join(': ')),
      expected,
    )
  })

test('a candidate without a majority shows the votes that it has', async (t) => {
  const explanation = await explainLastStep('timeout s1; exchange s1 s2', 's1 s2 s3 s4 s5')
  t.like(decidingConditions(explanation), [
    { holds: false, values: 'IsMajority({"s1", "s2"})' },
    { values: '4 > 5' },
  ])
})

test('a false universal quantifier shows its counterexample', async (t) => {
  const { branches } = await explainLastStep(`${ELECTED}; client s1 x; deliver s1 s2`)
  t.like(branches, [
    { text: 'success', holds: true },
    { text: 'HasAll(m, i)', holds: false, parts: [{ values: 'k = 1' }] },
  ])
})

test('each condition lists the updates that it selects, even as a conjunct of another', async (t) => {
  const firstChunk = `${S3_BEHIND}; snapshot s1; heartbeat s1; deliver s1 s3`
  const { branches } = await explainLastStep(firstChunk, 's1 s2 s3 with Compaction')
  const complete = branches.find(({ text }) => text === 'complete')
  t.deepEqual(
    complete?.selects?.filter(({ target }) => target === "commitIndex'"),
    [{ target: "commitIndex'", text: 'ELSE @' }],
  )
  t.like(complete?.parts[0], {
    text: 'fits',
    selects: [{ target: "incoming'" }, { target: 'part of offset', text: 'THEN data' }],
  })
})

test('the rule panel expands to the reason that a snapshot replaces the whole log', async (t) => {
  const { run } = playerFor(read('traces/scenarios/Compaction/ConflictingLogDiscarded.scenario'))
  const [before, after] = run.slice(21)
  const main = before && after && mainActionOf(stepActions(before, after))
  const deciding = main === undefined ? [] : decidingConditions(await explain(main))
  t.like(
    deciding.find(({ text }) => text.startsWith('TermAt(i, m.lastIncludedIndex)')),
    { holds: false },
  )
})

test('a run uses specialized Raft if possible, and omits the branches of other options', async (t) => {
  const summary = async (cluster: string) => {
    const { sources, branches } = await explainLastStep('timeout s1; deliver s1 s2', cluster)
    t.regex(sources[0]?.lines.join('\n') ?? '', /^HandleRequestVoteRequest\(m\) ==[^]*Vars>>$/)
    return [sources[0]?.file, ...branches.map(({ text }) => text)]
  }
  t.deepEqual(await summary('s1 s2'), ['Raft.tla', 'grant'])
  t.deepEqual(await summary('s1 s2 joining s3'), ['spec/LeaderElection.tla', 'grant'])
  t.deepEqual(await summary('s1 s2 with Compaction'), ['spec/LeaderElection.tla', 'grant'])
})

test('the faults of the network and a restart have rules too', async (t) => {
  for (const [command, name] of [
    ['drop s1 *', 'DropMessage'],
    ['duplicate s1 s2', 'DuplicateMessage'],
    ['restart s1', 'Restart'],
  ] as const)
    t.like(await explainLastStep(`timeout s1; ${command}`), {
      isEnabled: true,
      sources: [{ name }],
    })
})

const STEPS = readdirSync('traces/scenarios', { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.scenario'))
  .flatMap((file) => {
    const { run } = playerFor(read(`traces/scenarios/${file}`))
    return run.slice(1).map((after, k) => {
      const before = run[k] ?? after
      const logged = after.cluster.lines.slice(before.cluster.lines.length).flatMap(namesOf)
      return {
        place: `${file}:${after.line}`,
        constants: after.cluster.constants,
        logged,
        offered: stepActions(before, after),
      }
    })
  })

test('the rule panel offers every action in the trace of a scenario, so a lesson can link to it', (t) => {
  const missing = STEPS.flatMap(({ place, logged, offered }) =>
    logged
      .filter((name) => !offered.some(({ action }) => action.action === name))
      .map((name) => `${place} ${name}`),
  )
  t.deepEqual(missing, [])
})

test('the guards of an action hold exactly if the core can take it', async (t) => {
  const seen = new Set<string>()
  for (const { place, constants, offered } of STEPS)
    for (const tried of offered) {
      const { action, cluster } = tried
      if (!hasRule(action)) continue
      const server = cluster.servers['m' in action ? action.m.dest : action.i]
      const isEnabled = server !== undefined && runRule(constants, server, action)._tag === 'Some'
      // Evaluate one enabled and one disabled instance of each action per set of options.
      const key = JSON.stringify([constants.options, action.action, isEnabled])
      if (!seen.has(key)) t.is((await explain(tried)).isEnabled, isEnabled, place)
      if (tried.isBlocked === true) t.false(isEnabled, place)
      seen.add(key)
    }
})

test('the TypeScript of each rule is the declaration that the compiler finds', (t) => {
  const core = readdirSync('src/raft')
    .filter((name) => name.endsWith('.ts'))
    .map((name) => read(`src/raft/${name}`))
  for (const text of [core.join('\n'), read('docs/basic/Raft.ts')]) {
    const source = parseTypeScript(text)
    for (const name of Object.keys(actions))
      t.is(counterpartOf(text, name), statementOf(source, name)?.getText(), name)
    t.regex(counterpartOf(text, 'UpToDate') ?? '', /const upToDate/)
  }
})

test('highlighting keeps the text, and finds no keywords inside other tokens', (t) => {
  const line = "if (index === 'for') return taken(0) // let"
  const tokens = tokensOf(line)
  t.is(tokens.map(({ text }) => text).join(''), line)
  t.deepEqual(
    tokens.map(({ kind }) => kind).filter((kind) => kind !== 'plain'),
    ['keyword', 'string', 'keyword', 'name', 'constant', 'comment'],
  )
})
