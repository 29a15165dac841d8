/** Tests `check --follow` with files that are modified each time the checker pauses. */
import {
  appendFileSync,
  mkdtempSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import type { Watch } from '../../../src/cli/io/Io.ts'
import { nodeIo } from '../../../src/cli/io/nodeIo.ts'
import { main } from '../../../src/cli/program.ts'
import { memoryIo } from '../memoryIo.ts'

const directory = mkdtempSync(join(tmpdir(), 'raft-follow-'))
test.after.always(() => rmSync(directory, { recursive: true }))
const [s1, s2] = [join(directory, 's1'), join(directory, 's2')]
const { openFile, isFile, listDirectory, watch } = nodeIo()

const text = (...lines: readonly object[]): string =>
  lines.map((line) => `${JSON.stringify(line)}\n`).join('')
const header = { format: 'raft-trace', version: 1, servers: ['s1', 's2'], options: [] }
const start = (server: string): string =>
  text(header, { server, action: 'Restart', state: { currentTerm: 0 } })
const request = {
  type: 'RequestVoteRequest',
  source: 's1',
  dest: 's2',
  term: 1,
  lastLogIndex: 0,
  lastLogTerm: 0,
}
const sendRequest = { server: 's1', action: 'Timeout', state: { currentTerm: 1 }, sent: [request] }
const grantVote = { server: 's2', action: 'HandleRequestVoteRequest', message: request }

test.beforeEach(() => {
  writeFileSync(s1, start('s1'))
  writeFileSync(s2, start('s2'))
})

const append = (file: string, line: object) => () => appendFileSync(file, text(line))

/**
 * Runs `check --follow` and returns the exit code, the output, and the number of unused script
 * steps.
 *
 * @param script one function to run during each pause. Ctrl-C is sent after the last.
 * @param atEnd called whenever the checker reaches the current end of a file
 */
const follow = async (
  args: readonly string[],
  script: (() => void)[] = [],
  atEnd?: (file: string) => void,
) => {
  const real = watch()
  const scripted: Watch = {
    async *read(file) {
      for await (const chunk of real.read(file)) {
        if (chunk.length === 0) atEnd?.(file)
        yield chunk
      }
    },
    pause: () => {
      script.shift()?.()
      if (script.length === 0) process.emit('SIGINT')
      return real.pause()
    },
  }
  let time = 0
  const { io, stdout, stderr } = memoryIo(
    {},
    { openFile, isFile, listDirectory, watch: () => scripted, now: () => (time += 1000) },
  )
  const code = await main(['check', '--follow', ...args], io)
  process.emit('SIGINT')
  return { code, stdout: stdout(), stderr: stderr(), left: script.length }
}

test.serial(
  '--follow checks lines as they arrive, including the last line before Ctrl-C',
  async (t) => {
    const { code, stdout, stderr } = await follow(
      [s1, s2],
      [append(s1, sendRequest), append(s2, grantVote)],
    )
    t.regex(stderr, /so far: 3 events read\n/)
    t.regex(stdout, /in 4 events\n[^]*: conforms\n/)
    t.is(code, 0)
  },
)

test.serial(
  "--follow accepts a receive whose send is written just after the sender's file was read",
  async (t) => {
    const pending: (() => void)[] = []
    const arm = (): void => void pending.push(append(s1, sendRequest), append(s2, grantVote))
    const { stdout } = await follow([s1, s2], [arm], (file) => {
      if (file === s1) for (const write of pending.splice(0)) write()
    })
    t.regex(stdout, /in 4 events\n[^]*: conforms\n/)
  },
)

test.serial(
  '--follow stops at a message that was never sent, even if its sender logs nothing more',
  async (t) => {
    t.like(await follow([s1, s2], [append(s2, grantVote), append(s1, sendRequest)]), {
      code: 1,
      left: 1,
    })
  },
)

test.serial('--follow starts over when a header gains a server, and finds its file', async (t) => {
  const run = mkdtempSync(join(directory, 'run-'))
  const write = (server: string, servers: readonly string[]): void => {
    const first = { ...header, servers, initialVoters: ['s1', 's2'] }
    writeFileSync(join(run, 'new'), text(first, { server, action: 'Restart' }))
    renameSync(join(run, 'new'), join(run, `${server}.ndjson`))
  }
  for (const server of header.servers) write(server, header.servers)
  const addServer = (): void => {
    for (const server of ['s3', 's1']) write(server, [...header.servers, 's3'])
  }
  const { code, stdout, stderr } = await follow([run], [addServer])
  t.regex(stderr, /s1\.ndjson: the header lists a new server; starting over\n/)
  t.regex(stdout, /run-\w+: safety: .* 3 events/)
  t.not(code, 2)
})

test.serial('--follow on a single file stops at the first deviation', async (t) => {
  const wrong = { server: 's1', action: 'Timeout', state: { currentTerm: 7 } }
  const followed = await follow(
    [s1],
    [append(s1, sendRequest), append(s1, wrong), append(s1, grantVote)],
  )
  t.regex(followed.stdout, /s1:4/)
  t.like(followed, { code: 1, left: 1 })
})

test.serial('--follow ignores a long partial line that is later truncated', async (t) => {
  const long = { ...sendRequest, note: 'x'.repeat(600_000) }
  const tear = (): void => appendFileSync(s1, text(long).slice(0, 500_000))
  const repair = (): void => truncateSync(s1, start('s1').length)
  t.regex(
    (await follow([s1], [tear, repair, append(s1, long)])).stdout,
    /in 2 events\n[^]*: conforms\n/,
  )
})

test.serial('--follow waits for the first event and gives no verdict without one', async (t) => {
  writeFileSync(s1, text(header))
  t.like(await follow([s1]), { code: 2, stdout: '' })
  const { code, stderr } = await follow([s1, s2], [append(s1, sendRequest), append(s2, grantVote)])
  t.regex(stderr, /s1: waiting for the first event/)
  t.is(code, 0)
})

const leads = (server: string) => ({ server, state: { currentTerm: 1, role: 'Leader' } })
const vote = { type: 'RequestVoteResponse', source: 's2', term: 1, voteGranted: true }
const write = (file: string, part: string) => () => appendFileSync(file, part)
const idle = (): void => undefined

for (const flags of [[], ['--safety-only']]) {
  const mode = ['--follow', ...flags].join(' ')
  const fallsBack = { server: 's1', action: 'Restart', state: { currentTerm: 0 } }

  test.serial(`${mode} checks a last line that has no newline`, async (t) => {
    const script = [append(s1, sendRequest), write(s1, JSON.stringify(fallsBack)), idle]
    const followed = await follow([s1, ...flags], script)
    t.regex(followed.stdout, /^\S*s1:4: safety: violates TermMonotonicity\n/)
    t.like(followed, { code: 1, left: 1 })
  })

  for (const [name, late] of [
    ['alone', ['\n', text(fallsBack)]],
    ['with the next line', [`\n${text(fallsBack)}`]],
    ['as CR and then LF', ['\r', '\n', JSON.stringify(fallsBack)]],
  ] as const)
    test.serial(`${mode} keeps line numbers if a newline arrives later ${name}`, async (t) => {
      const script = [JSON.stringify(sendRequest), ...late].map((part) => write(s1, part))
      const { stdout } = await follow([s1, ...flags], script)
      t.regex(stdout, /^\S*s1:4: safety: violates TermMonotonicity\n[^]* line 3: s1 Timeout/)
    })

  test.serial(`${mode} stops at a violation that spans the files of two servers`, async (t) => {
    const wins = { ...leads('s1'), message: vote }
    const elect = [append(s1, sendRequest), append(s2, grantVote), append(s1, wins)]
    const script = [...elect, append(s2, leads('s2')), idle]
    const followed = await follow([s1, s2, ...flags], script)
    t.regex(
      followed.stdout,
      /^\S*s2:4: safety: violates ElectionSafety\n[^]*s1:4: s1 .*role=Leader/,
    )
    t.like(followed, { code: 1, left: 1 })
  })
}

test.serial('--follow --safety-only continues after a deviation until Ctrl-C', async (t) => {
  const skipsTerms = { server: 's1', action: 'Timeout', state: { currentTerm: 7 } }
  const script = [append(s1, skipsTerms), append(s2, { server: 's2', action: 'Timeout' })]
  const followed = await follow([s1, s2, '--safety-only'], script)
  t.regex(followed.stdout, /: safety: no violation found in 4 events\n/)
  t.notRegex(followed.stdout, /conformance/)
  t.like(followed, { code: 0, left: 0 })
})

const rejects = test.macro(async (t, following: () => ReturnType<typeof follow>, why: RegExp) => {
  const { code, stdout, stderr } = await following()
  t.regex(stderr, why)
  t.deepEqual([code, stdout], [2, ''])
})
const followFileWith =
  (...lines: readonly object[]) =>
  () => {
    writeFileSync(s1, text(...lines))
    return follow([s1])
  }

test.serial('--follow rejects a pipe', rejects, () => follow(['-']), /does not support pipes/)
test.serial('--follow rejects an empty file', rejects, followFileWith(), /empty/)
test.serial(
  '--follow rejects a header without options',
  rejects,
  followFileWith({ ...header, options: undefined }, sendRequest),
  /s1:1: --follow requires "options"/,
)
test.serial(
  '--follow rejects Raft groups',
  rejects,
  followFileWith(header, { ...sendRequest, group: 'a' }),
  /does not support "group"/,
)
test.serial(
  '--follow rejects an etcd trace log',
  rejects,
  () => follow(['traces/libraries/etcd-3.7.0-trace-log.ndjson']),
  /must be read in full/,
)
test.serial(
  '--follow rejects an invalid line that is appended later',
  rejects,
  () => follow([s1, s2], [append(s2, { x: 1 })]),
  /s2:3: /,
)
test.serial(
  '--follow fails if a file shrinks',
  rejects,
  () => follow([s1, s2], [() => truncateSync(s2)]),
  /s2: .*removed, replaced, or truncated/,
)
test.serial(
  '--follow fails if a file is deleted',
  rejects,
  () => follow([s1], [() => rmSync(s1)]),
  /removed, replaced, or truncated/,
)

test.serial('--follow reorders a shared file in which a send is written late', async (t) => {
  writeFileSync(s1, text(header, grantVote))
  const later = { server: 's2', action: 'Restart', state: { currentTerm: 1 } }
  const { code, stdout } = await follow([s1], [append(s1, sendRequest), append(s1, later)])
  t.regex(stdout, /in 3 events\n[^]*Line 2 depends on a later line of another server/)
  t.is(code, 0)
})
