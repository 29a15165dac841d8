/**
 * Checks that each general recorder writes a value faithfully or refuses it. The programs in `values`
 * take a mode and an argument:
 *
 * - `forms` records values as responses, each with its expected JSON as the line's note.
 * - `refuse NAME` records a value that has no JSON, and goes on if the language lets it.
 * - `store NUMBER` records binary keys, a deletion and a response with the number 2^60, whose client
 *   gets NUMBER instead.
 *
 * The C recorder can write any value that its functions take, which own/voter.c checks.
 */
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { TEST_TIMEOUT_MS } from '../../Timeout.ts'

const PROGRAMS = resolve('test/integrations/recorders/values')
const RECORDERS = resolve('integrations/recorders')
const CHECK = [process.execPath, resolve('build/src/cli/bin.js'), 'check', '--safety-only', 'run']

interface Program {
  readonly build?: readonly string[]
  readonly run: readonly string[]
  /** For each value that the recorder refuses, a pattern for the message. */
  readonly refusals: Readonly<Record<string, RegExp>>
  /** True if the recorder converts the language's own values. Only then is there a `store` mode. */
  readonly converts: boolean
}

const SAME_KEYS = /line\.applied\.response has two keys that are written as .1./

const typescript: Program = {
  run: [process.execPath, resolve('build/test/integrations/recorders/values/values.js')],
  refusals: {
    'not-finite': /line\.applied\.response is NaN, expected a JSON value/,
    'same-keys': SAME_KEYS,
    opaque: /line\.applied\.response is an object with hidden state/,
    function: /line\.applied\.response\.respond is \[Function/,
    cycle: /call stack/,
  },
  converts: true,
}

const programs: Readonly<Record<string, Program>> = {
  Go: {
    build: [
      'sh',
      '-c',
      'mkdir rafttrace && cp "$0" rafttrace && cp "$1"/* . && go build',
      `${RECORDERS}/go/rafttrace/trace.go`,
      `${PROGRAMS}/go`,
    ],
    run: ['./values'],
    refusals: {
      'not-finite': /line\.applied\.response: .*NaN/,
      'same-keys': SAME_KEYS,
      opaque: /line\.applied\.response is a main\.hidden with the unexported field secret/,
      function: /line\.applied\.response: .*func/,
      cycle: /expected a value without cycles/,
    },
    converts: true,
  },
  Java: {
    build: ['javac', '-d', '.', '-sourcepath', `${RECORDERS}/java`, `${PROGRAMS}/Values.java`],
    run: ['java', '-cp', '.', 'Values'],
    refusals: {
      'not-finite': /line\.applied\.response is NaN/,
      'same-keys': SAME_KEYS,
      opaque: /is java\.lang\.Object@\w+, expected a toString that shows the contents/,
      'array-in-record': /is Reply\[content=\[B@\w+\], expected a toString/,
      'buffer-in-record': /is Reply\[content=.*Buffer.*, expected a toString/,
      'long-fraction': /is 0\.10000000000000000001, expected an integer or a finite double/,
      cycle: /StackOverflowError/,
    },
    converts: true,
  },
  Python: {
    run: [`PYTHONPATH=${RECORDERS}/python`, 'python3', '-B', `${PROGRAMS}/values.py`],
    refusals: {
      'not-finite': /line\.applied\.response is inf, expected a JSON value/,
      'same-keys': SAME_KEYS,
      opaque: /line\.applied\.response is <object/,
      cycle: /recursion/,
    },
    converts: true,
  },
  Rust: {
    build: ['rustc', '--edition=2021', `${PROGRAMS}/values.rs`],
    run: ['./values'],
    refusals: { 'no-object': /line is null, expected a JSON object/ },
    converts: false,
  },
  TypeScript: typescript,
}

/** A run that passes, in which a sole server applies the commands a and b. */
const START = [
  {
    format: 'raft-trace',
    version: 1,
    servers: ['s1'],
    options: [],
    complete: ['steps', 'received', 'changes'],
    order: 'real-time',
  },
  { server: 's1', action: 'Timeout', state: { currentTerm: 1, role: 'Leader', lastLogIndex: 0 } },
  ...['a', 'b'].map((value, k) => ({
    server: 's1',
    action: 'ClientRequest',
    state: {
      logTail: { from: k + 1, entries: [{ term: 1, value }] },
      commitIndex: k + 1,
      lastApplied: k + 1,
    },
  })),
]

interface RecordedLine {
  readonly applied?: readonly { readonly response?: unknown }[]
  readonly note?: string
}

/** Parses JSON, but keeps the text of each number, which a double may not hold. */
const exactly = (json: string): unknown =>
  JSON.parse(json, (_, value: unknown, context?: { readonly source?: string }) =>
    typeof value === 'number' ? { digits: context?.source } : value,
  )

/** Builds a program. Returns functions that record a run after START, and check the latest run. */
const prepare = (t: ExecutionContext, { build, run }: Program) => {
  const cwd = mkdtempSync(join(tmpdir(), 'raft-conformance-'))
  t.teardown(() => rmSync(cwd, { recursive: true }))
  const start = (args: readonly string[]) =>
    spawnSync('env', args, { cwd, encoding: 'utf8', timeout: TEST_TIMEOUT_MS })
  if (build !== undefined) {
    const { status, stderr } = start(build)
    t.is(status, 0, stderr)
  }
  const file = join(cwd, 'run', 's1.ndjson')
  mkdirSync(join(cwd, 'run'))
  const record = (mode: string, argument = '') => {
    writeFileSync(file, START.map((line) => `${JSON.stringify(line)}\n`).join(''))
    const { status, stderr } = start(['RAFT_TRACE=run', ...run, mode, argument])
    if (mode !== 'refuse') t.is(status, 0, stderr)
    return { stderr, lines: readFileSync(file, 'utf8').split('\n').slice(START.length, -1) }
  }
  return { record, check: () => start(CHECK) }
}

for (const [language, program] of Object.entries(programs))
  test(`the ${language} recorder writes each value faithfully, or refuses it and fails the trace`, (t) => {
    const { record, check } = prepare(t, program)
    const forms = record('forms').lines.map((line) => exactly(line) as RecordedLine)
    t.not(forms.length, 0)
    for (const { applied, note = '' } of forms) t.deepEqual(applied?.[0]?.response, exactly(note))

    if (program.converts) {
      record('store', String(2n ** 60n))
      const { status, stdout, stderr } = check()
      t.is(status, 0, stdout + stderr)
      record('store', String(2n ** 60n + 1n))
      t.like(check(), { status: 1 })
    }

    for (const [name, message] of Object.entries(program.refusals)) {
      const { stderr, lines } = record('refuse', name)
      t.regex(stderr, /RAFT_TRACE: cannot record a line/)
      t.regex(stderr, message)
      t.is(lines.length, 1)
      t.regex(lines.join(), /^\{"recorderError":".+"\}$/)
    }
    const { status, stdout, stderr } = check()
    t.is(status, 2)
    t.regex(stdout + stderr, /s1\.ndjson:5: the recorder refused a value/)
  })

test('the TypeScript recorder omits an undefined field unless it holds a value, and refuses no note', (t) => {
  const { lines } = prepare(t, typescript).record('unobserved')
  t.deepEqual(JSON.parse(lines.join()), {
    server: 's1',
    state: { log: [{ term: 1 }] },
    applied: [{ index: 1, skipped: true }],
    results: { succeeded: [{ command: 'a', value: null }] },
    note: 'NaN',
  })
})
