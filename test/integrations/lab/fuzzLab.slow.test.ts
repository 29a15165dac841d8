/** Runs `fuzz --lab` on variants of the sample solution. Needs Go. */
import { spawnSync } from 'node:child_process'
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { nightlyOr } from '../../Sweep.ts'
import { INJECTED_BUGS, MATCH_FALLS } from '../recorders/suites/lab.ts'
import {
  DESIGNS,
  edited,
  HIDDEN_BUGS,
  type SourceEdit,
  UNFINISHED,
  VOTE_WITH_TERM,
} from './Variants.ts'

const PROGRAM = resolve('build/src/cli/bin.js')

const contentsOf = (directory: string) =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => [name, readFileSync(join(parentPath, name), 'utf8')])

/** Returns a function that runs `fuzz` on a variant, and asserts that it leaves no trace but its saved runs. */
const labWith = (t: ExecutionContext, edits: readonly SourceEdit[]) => {
  const cwd = mkdtempSync(join(tmpdir(), 'raft-conformance-'))
  t.teardown(() => rmSync(cwd, { recursive: true }))
  const [lab, TMPDIR] = [join(cwd, 'my labs'), join(cwd, 'tmp')]
  mkdirSync(TMPDIR)
  cpSync('test/integrations/recorders/lab', join(lab, 'src'), { recursive: true })
  const file = join(lab, 'src/raft/raft.go')
  writeFileSync(file, edited(readFileSync(file, 'utf8'), edits))
  const before = contentsOf(lab)
  return (flags: string, env: NodeJS.ProcessEnv = {}) => {
    const limits = '--init-timeout 600 --response-timeout 600'
    const args = [PROGRAM, 'fuzz', '--lab', 'my labs', ...`${limits} ${flags}`.split(' ')]
    const { status, stdout, stderr } = spawnSync(process.execPath, args, {
      cwd,
      encoding: 'utf8',
      env: { ...process.env, TMPDIR, NODE_DISABLE_COMPILE_CACHE: '1', ...env },
    })
    t.deepEqual(contentsOf(lab), before)
    t.deepEqual(readdirSync(TMPDIR), [])
    t.notRegex(stdout, /adapter|header|logging|mayDecline/i)
    return { status, stdout, stderr }
  }
}

const seedsUpTo = (last: number) => Array.from({ length: nightlyOr(last, 1) }, (_, k) => k + 1)

for (const [name, edits] of Object.entries(DESIGNS))
  test.serial(`a solution with ${name} passes, and all of its fields are identified`, (t) => {
    const fuzz = labWith(t, edits)
    for (const seed of seedsUpTo(5)) {
      const phases = seed === 1 ? '' : ' --only search'
      const { status, stdout } = fuzz(`--seed ${seed} --runs ${nightlyOr(20, 2)}${phases}`)
      t.is(status, 0, stdout)
      t.notRegex(stdout, /No field was|not tested/)
    }
  })

test.serial(
  'a vote that no field has is left out, and the messages still show a second vote',
  (t) => {
    const forgets: SourceEdit = [
      '{rf.currentTerm, rf.votedFor, rf.voteTerm,',
      '{rf.currentTerm, -1, 0,',
    ]
    const correct = labWith(t, VOTE_WITH_TERM)('--only search --runs 3 --jobs 2')
    t.is(correct.status, 0, correct.stdout)
    t.regex(correct.stdout, /^No field was recognized as votedFor, so a lost vote shows only once/m)
    t.regex(labWith(t, [...VOTE_WITH_TERM, forgets])('--fail-fast').stdout, /violates SingleVote/)
  },
)

test.serial('a voter that keeps its term does not make its ID pass for its vote', (t) => {
  const keepsTerm: SourceEdit = [
    '\trf.updateTerm(args.Term)\n\tlast :=',
    '\tif args.Term > rf.currentTerm {\nreply.VoteGranted = true\nreturn\n}\n\tlast :=',
  ]
  t.regex(
    labWith(t, [keepsTerm])('--runs 1 --fail-fast').stdout,
    /^No field was recognized as votedFor/m,
  )
})

for (const { name, what, errors, pattern } of INJECTED_BUGS)
  test.serial(`fuzz --lab finds that ${what}`, (t) => {
    const fuzz = labWith(t, errors)
    for (const seed of seedsUpTo(3)) {
      const { status, stdout } = fuzz(`--seed ${seed} --runs 200 --fail-fast`)
      t.is(status, 1)
      // A field that misses the vote in the first run is left out, so only the second vote shows.
      t.regex(stdout, name === 'vote-not-recorded' ? /violates SingleVote/ : pattern)
    }
  })

test.serial('the replay command of a finding repeats it', (t) => {
  const fuzz = labWith(t, [[' && upToDate {', ' && (upToDate || true) {']])
  const { stdout } = fuzz('--only search --runs 50 --fail-fast')
  const [, file = ''] = /^Replay it: .* fuzz --lab 'my labs' .* (\S+)$/m.exec(stdout) ?? []
  t.is(fuzz(`--fail-fast ${file}`).stdout.split('\n')[0], stdout.split('\n')[0])
})

test.serial('a matchIndex that falls fails only with --strict', (t) => {
  const fuzz = labWith(t, [MATCH_FALLS])
  const accepted = 'next-index-moved,entries-sent-freely,snapshot-sent-freely'
  t.regex(fuzz('--only search --runs 10').stdout, /no bug found[^]*benign .*match-index-lowered/)
  t.regex(
    fuzz(`--strict --accept ${accepted} --runs 10 --fail-fast`).stdout,
    /benign: match-index-lowered/,
  )
})

for (const [name, [pattern, ...edits]] of Object.entries(HIDDEN_BUGS))
  test.serial(`fuzz --lab reports ${name}`, (t) => {
    const { status, stdout } = labWith(t, edits)('--runs 20 --fail-fast')
    t.is(status, 1)
    t.regex(stdout, pattern)
  })

for (const [stage, edits] of Object.entries(UNFINISHED))
  test.serial(`a solution that ends with the ${stage} stage is tested up to that stage`, (t) => {
    const { stdout } = labWith(t, edits)('--runs 1 --json')
    t.like(JSON.parse(stdout), { findings: [], stage: { name: stage, missing: [] } })
  })

test.serial(
  '--stage passes for a stage that the solution has, and fails for one that it lacks',
  (t) => {
    const fuzz = labWith(t, UNFINISHED.crashes)
    t.regex(fuzz('--stage elections').stdout, /^The elections stage is complete\./m)
    t.like(fuzz('--stage compaction'), { status: 1 })
  },
)

test.serial(
  'a solution that stops accepting commands does not pass as one without snapshots',
  (t) => {
    const refuses: SourceEdit = ['!= Leader || rf.dead {', '!= Leader || rf.lastIndex() == 8 {']
    const { status, stdout } = labWith(t, [refuses])('--only search --runs 1')
    t.not(status, 0)
    t.regex(stdout, /^In the first run, the servers did not accept a command/m)
  },
)

test.serial('a channel that all servers share is refused with its line', (t) => {
  const { status, stderr } = labWith(t, [
    ['const heartbeat =', 'var shared = make(chan int)\n$&'],
    ['\tgo rf.ticker()\n', '$&\tgo func() { <-shared }()\n'],
  ])('--runs 1')
  t.is(status, 2)
  t.regex(stderr, /raft\.go:\d+ waits on a channel from outside of Make/)
})

test.serial('a solution with pre-votes is refused', (t) => {
  const { status, stderr } = labWith(t, [
    [
      '\trf.currentTerm++\n',
      '\trf.restartTimer()\n\tgo rf.call(0, "PreVote", &RequestVoteArgs{}, &RequestVoteReply{}, func() {})\n\treturn\n',
    ],
  ])('--runs 1')
  t.is(status, 2)
  t.regex(stderr, /holds pre-votes/)
})

test.serial('code that does not compile, or a missing Go, gives exit code 2 and the cause', (t) => {
  const fuzz = labWith(t, [['\trf.votes++\n', '\trf.vote++\n']])
  const { status, stderr } = fuzz('--runs 1')
  t.is(status, 2)
  t.regex(stderr, /^my labs: the solution does not compile\n.*raft\.go:\d+:\d+: rf\.vote undefined/)
  t.like(fuzz('--runs 1', { PATH: '' }), {
    status: 2,
    stderr:
      'cannot run "go", which --lab needs; install Go 1.27 or later, and put it on the PATH\n',
  })
})
