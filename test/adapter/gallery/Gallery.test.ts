import test from 'ava'
import { type Finding, type Subject, tryBugs } from '../../../src/adapter/gallery/Bug.ts'
import { gallery } from '../../../src/adapter/gallery/Gallery.ts'
import { ACTIONS, isSend } from '../../../src/trace/RaftTrace.ts'
import { wrongCores } from '../../mutants/gallery.ts'
import { mutants } from '../../mutants/mutants.ts'
import { coreSubject } from './coreSubject.ts'

const REJOINS = 'AnswerFromBeforeTheRemovalCounts'

const said = (finding: Finding): string => ('why' in finding ? finding.why : finding.verdict)

const tried = async (subject: Subject, ...names: string[]) =>
  (
    await tryBugs(
      gallery.filter(({ name }) => names.includes(name)),
      subject,
    )
  ).map(said)

const having = (bug: string) => coreSubject(wrongCores.find(({ name }) => name === bug)?.core)

for (const [how, subject] of Object.entries({
  'as it is': coreSubject(),
  'with no-ops, PreVote and CheckQuorum': coreSubject({}, ['LeaderNoOp', 'PreVote', 'CheckQuorum']),
  'that is told when to send': coreSubject({ waitsFor: ['ApplyEntry', ...ACTIONS.filter(isSend)] }),
}))
  test(`the core ${how} has none of the bugs`, async (t) => {
    const open = (await tryBugs(gallery, subject)).filter(
      (finding) => !['has not', 'the run says nothing with PreVote'].includes(said(finding)),
    )
    t.deepEqual(
      open.map(({ name, verdict }) => [name, verdict]),
      [[REJOINS, 'cannot be tried']],
    )
  })

test('each bug that is put into the core is found by its own run', async (t) => {
  t.deepEqual(
    [...new Set(wrongCores.map(({ bug }) => bug))],
    gallery.map(({ name }) => name),
  )
  for (const { name, bug, core } of wrongCores)
    t.deepEqual(await tried(coreSubject(core), bug), ['has it'], name)
})

test('each mutant with a public report is in the gallery, but for three that do no harm', (t) => {
  const reported = mutants.filter(({ number, seenIn }) => number !== null || seenIn !== 'textbook')
  t.deepEqual(
    reported.map(({ name }) => name).filter((name) => !wrongCores.some((one) => one.name === name)),
    ['OneEntryTooMany', 'MatchIndexFromNextIndex', 'PreVoteWithoutLease'],
  )
})

test('a leader that begins anew with a server, and ignores its old answers, has not the bug', async (t) => {
  const { begin, ask } = having(REJOINS)
  let isBack = false
  const mended: Subject['ask'] = (input) => {
    isBack ||= input.action === 'AddServer'
    return isBack && input.received?.message.source === 's3'
      ? Promise.resolve({ lost: 'old' })
      : ask(input)
  }
  t.deepEqual(await tried({ begin, ask: mended }, REJOINS), ['has not'])
})

test('a symptom is put down to the widest bug that has it, which comes first', async (t) => {
  t.deepEqual(
    await tried(having('TwoVotesInOneTerm'), 'TwoVotesInOneTerm', 'VoteForgottenAtRestart'),
    ['has it', 'TwoVotesInOneTerm has the same symptom'],
  )
  for (const [k, { hiddenBy = [] }] of gallery.entries())
    for (const wider of hiddenBy)
      t.true(
        gallery.slice(0, k).some(({ name }) => name === wider),
        wider,
      )
})

test('what is not shown, or not decided by the server, is no pass', async (t) => {
  const shy = coreSubject({
    show: ({ role, log }) => ({ role, logTail: { from: 1, entries: log } }),
  })
  t.deepEqual(await tried(shy, 'CutsWhatMatches', 'MatchIndexGoesBack'), [
    'has not',
    'the adapter does not show matchIndex',
  ])
  t.deepEqual(await tried(coreSubject({ grain: 'rule' }), 'TermGoesBack'), [
    'UpdateTerm is not in "does"',
  ])
})

for (const [type, why] of Object.entries({
  RequestVoteRequest: 's1 is not elected by s2 and s3',
  PreVoteRequest: 's1 does not become a candidate',
  AppendEntriesRequest: 'the log of s1 does not reach s2 and s3',
  InstallSnapshotRequest: 'between s2 and s3 there comes no snapshot',
}))
  test(`to ignore each ${type} is no pass`, async (t) => {
    const { begin, ask } = coreSubject({}, ['PreVote'])
    const deaf: Subject['ask'] = (input) =>
      input.action === `Handle${type}` ? Promise.resolve({ lost: 'deaf' }) : ask(input)
    t.deepEqual(await tried({ begin, ask: deaf }, 'SnapshotLowersTheTerm'), [why])
  })
