/** Tests the exit codes of `check`, `accept`, `waive`, and the summary line. */
import test from 'ava'
import { checkFiles, checkText, filesOf, headlinesOf, RUNS, traceOf } from './RunCheck.ts'

const showsNoTerm = traceOf([{ server: 's1', action: 'Timeout' }])

const EXIT_CODES = [
  // The codes are for the default mode, --strict, and --safety-only.
  ['a conforming run', traceOf(RUNS.conforming), [0, 0, 0]],
  ['a benign deviation', traceOf(RUNS.benign), [0, 1, 0]],
  [
    'an accepted benign deviation',
    traceOf(RUNS.benign, { accept: ['request-rejected'] }),
    [0, 0, 0],
  ],
  ['a suspicious deviation', traceOf(RUNS.suspicious), [1, 1, 0]],
  [
    'an accepted suspicious deviation',
    traceOf(RUNS.suspicious, { accept: ['terms-skipped'] }),
    [0, 0, 0],
  ],
  ['an unexplained deviation', traceOf(RUNS.unexplained), [1, 1, 0]],
  [
    'an accepted unexplained deviation',
    traceOf(RUNS.unexplained, { accept: ['Timeout.votedFor-cleared'] }),
    [0, 0, 0],
  ],
  ['a violated property', traceOf(RUNS.twoLeaders), [1, 1, 1]],
  [
    'a violation whose deviation is accepted',
    traceOf(RUNS.lostVote, { accept: ['Restart.votedFor-cleared'] }),
    [1, 1, 1],
  ],
  [
    'a waived violation whose deviation is not accepted',
    traceOf(RUNS.lostVote, { waive: ['VoteRetention'] }),
    [1, 1, 0],
  ],
  [
    'a violation with a waiver of another rule',
    traceOf(RUNS.lostVote, { accept: ['Restart.votedFor-cleared'], waive: ['ApplyOrder'] }),
    [1, 1, 1],
  ],
  ['inconclusive safety', showsNoTerm, [3, 3, 3]],
  [
    'inconclusive safety and an unexplained deviation',
    traceOf([{ server: 's1', action: 'BecomeLeader' }]),
    [1, 1, 3],
  ],
  ['a violation before an invalid line', `${traceOf(RUNS.twoLeaders)}{"x":1}\n`, [2, 2, 2]],
] as const

for (const [name, trace, expected] of EXIT_CODES)
  test(`the exit codes for ${name} are ${expected.join(', ')}`, async (t) => {
    const modes = [[], ['--strict'], ['--safety-only']]
    const results = await Promise.all(modes.map((flags) => checkText(trace, ...flags)))
    t.deepEqual(
      results.map(({ code }) => code),
      [...expected],
      results.map(({ stdout }) => stdout).join('\n'),
    )
  })

test('a search that reaches a limit exits with 3, unless the run violates a safety rule', async (t) => {
  for (const flags of [[], ['--strict']])
    t.like(await checkText(traceOf(RUNS.conforming), '--per-line', '1', ...flags), { code: 3 })
  const { code, stdout } = await checkText(traceOf(RUNS.twoLeaders), '--per-line', '1')
  t.is(code, 1)
  t.regex(
    stdout,
    /^run\.ndjson:5: safety: violates ElectionSafety\n[^]*: conformance: inconclusive\n/,
  )
})

test('--strict says that a benign deviation fails only because of the option', async (t) => {
  const { stdout } = await checkText(traceOf(RUNS.benign), '--strict')
  t.regex(stdout, /^run\.ndjson:5: conformance: deviates \(benign: request-rejected\)\n/)
  t.regex(stdout, /It fails the run only because of --strict\.\n/)
})

const [accept, waive] = [['Restart.votedFor-cleared'], ['VoteRetention']] as const

const TOLERATED = [
  ['the header', () => checkText(traceOf(RUNS.lostVote, { accept, waive }))],
  ['options', () => checkText(traceOf(RUNS.lostVote), '--accept', ...accept, '--waive', ...waive)],
  [
    'the header and options together',
    () =>
      checkText(
        traceOf(RUNS.lostVote, { accept, waive }),
        '--accept',
        'next-index-moved',
        '--waive',
        'ApplyOrder',
      ),
  ],
  [
    'the headers of different servers',
    () => checkFiles(filesOf(RUNS.lostVote, { s2: { accept }, s3: { waive } })),
  ],
] as const

for (const [place, check] of TOLERATED)
  test(`accept and waive work in ${place}, and the first line shows the waiver`, async (t) => {
    const { code, stdout } = await check()
    t.regex(stdout, /^.*: safety: violates VoteRetention \(waived\) in 4 events\n/)
    t.regex(stdout, /\(only accepted deviations\)\n {2}Accepted: Restart\.votedFor-cleared\n/)
    t.is(code, 0)
  })

test('a headline shows a waiver even if the run fails for another reason', async (t) => {
  const deviating = await checkText(traceOf(RUNS.lostVote, { waive }))
  t.regex(headlinesOf(deviating.stdout)[1] ?? '', /safety: violates VoteRetention \(waived\)/)
  const unsafe = await checkText(
    traceOf([...RUNS.lostVote, ...RUNS.twoLeaders.slice(-1)], { accept, waive }),
  )
  t.is(
    headlinesOf(unsafe.stdout)[0],
    'run.ndjson:6: safety: violates ElectionSafety, and VoteRetention (waived)',
  )
  t.deepEqual([deviating.code, unsafe.code], [1, 1])
})

test('a violation has exactly one next step, which offers --waive only for a precaution', async (t) => {
  const nextSteps = async (trace: string, ...flags: readonly string[]) =>
    (await checkText(trace, ...flags)).stdout.match(/Next: .*/g)
  t.deepEqual(await nextSteps(traceOf(RUNS.lostVote), '--safety-only'), [
    'Next: fix the server or its logging. To tolerate a known bug, pass --waive VoteRetention.',
  ])
  t.deepEqual(await nextSteps(traceOf(RUNS.twoLeaders), '--safety-only'), [
    'Next: fix the server or its logging.',
  ])
  t.deepEqual(await nextSteps(traceOf(RUNS.lostVote)), [
    'Next: fix the safety violation. This deviation may be its cause. Add --verbose for details.',
  ])
})

const INVALID_NAMES = [
  ['accept', 'pipelined-apend', /accept has the unknown name "pipelined-apend", .*; correct/],
  ['accept', 'AppendEntries.nextIndex', /accept has the unknown name "AppendEntries\.nextIndex"/],
  ['accept', 'VoteRetention', /accept names the safety rule VoteRetention, .* move it to "waive"/],
  ['accept', 'ElectionSafety', /accept names the safety rule ElectionSafety, .*; remove it/],
  ['waive', 'OneVote', /waive has the unknown name .* expected one of .*VoteRetention/],
  ['waive', 'next-index-moved', /waive names the deviation .* move it to "accept"/],
  ['waive', 'ElectionSafety', /waive names ElectionSafety, a safety property .*; remove it/],
] as const

for (const [list, name, message] of INVALID_NAMES)
  test(`${name} in ${list} exits with 2`, async (t) => {
    const header = { [list]: [name] }
    for (const [{ code, stdout, stderr }, location] of [
      [
        await checkText(traceOf(RUNS.conforming), `--${list}`, name),
        `error: option '--${list} <names>'`,
      ],
      [await checkText(traceOf(RUNS.conforming, header)), 'run.ndjson:1: '],
      [await checkText(traceOf(RUNS.conforming, header), '--safety-only'), 'run.ndjson:1: '],
      [await checkFiles(filesOf(RUNS.conforming, { s2: header })), 's2.ndjson:1: '],
    ] as const) {
      t.deepEqual([code, stdout], [2, ''])
      t.true(stderr.startsWith(location), stderr)
      t.regex(stderr, message)
    }
  })

test('several runs end with a summary line and exit with the most severe code', async (t) => {
  const passed = traceOf(RUNS.conforming)
  const failed = traceOf(RUNS.twoLeaders)
  for (const [files, summary, exit] of [
    [{ a: passed, b: passed }, '2 runs: 2 passed', 0],
    [{ a: passed, b: showsNoTerm }, '2 runs: 1 inconclusive, 1 passed', 3],
    [{ a: passed, b: showsNoTerm, c: failed }, '3 runs: 1 failed, 1 inconclusive, 1 passed', 1],
    [{ a: passed, b: '', c: failed }, '3 runs: 1 failed, 1 unusable, 1 passed', 2],
  ] as const) {
    const { code, stdout } = await checkFiles(files)
    t.deepEqual([/^\d+ runs: .*/m.exec(stdout)?.[0], code], [summary, exit])
  }
})

test('there is no summary line for one run or with --json', async (t) => {
  const passed = traceOf(RUNS.conforming)
  t.notRegex((await checkFiles(filesOf(RUNS.conforming))).stdout, /^\d+ runs?:/m)
  const { stdout } = await checkFiles({ a: passed, b: passed }, '--json')
  t.like(JSON.parse(stdout), [{ verdict: 'passed' }, { verdict: 'passed' }])
})

test('the files of idle servers belong to the run without --one-run', async (t) => {
  const { code, stdout } = await checkFiles(filesOf(RUNS.conforming.slice(0, 1)))
  t.deepEqual(headlinesOf(stdout).slice(0, 2), [
    's1.ndjson + s2.ndjson + s3.ndjson: safety: no violation found in 1 event',
    's1.ndjson + s2.ndjson + s3.ndjson: conformance: conforms',
  ])
  t.is(code, 0)
})
