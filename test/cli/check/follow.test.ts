/** `check --follow`, on files that grow whenever the check pauses. */
import { appendFileSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import type { Watch } from '../../../src/cli/io/Io.ts'
import { nodeIo } from '../../../src/cli/io/nodeIo.ts'
import { main } from '../../../src/cli/program.ts'
import { memoryIo } from '../memoryIo.ts'

const folder = mkdtempSync(join(tmpdir(), 'raft-follow-'))
test.after.always(() => rmSync(folder, { recursive: true }))
const [s1, s2] = [join(folder, 's1'), join(folder, 's2')]
const { openFile, isFile, watch } = nodeIo()

const text = (...lines: readonly object[]): string =>
  lines.map((line) => `${JSON.stringify(line)}\n`).join('')
const header = { format: 'raft-trace', version: 1, servers: ['s1', 's2'], options: [] }
const start = (server: string): string => text(header, { server, action: 'Restart' })
const request = {
  type: 'RequestVoteRequest',
  source: 's1',
  dest: 's2',
  term: 1,
  lastLogIndex: 0,
  lastLogTerm: 0,
}
const asks = { server: 's1', action: 'Timeout', sent: [request] }
const votes = { server: 's2', action: 'HandleRequestVoteRequest', message: request }

test.beforeEach(() => {
  writeFileSync(s1, start('s1'))
  writeFileSync(s2, start('s2'))
})

const adds = (file: string, line: object) => () => appendFileSync(file, text(line))

/**
 * @param script what happens during each pause; after the last comes Ctrl-C
 * @param atEnd what happens when the end of a file has been read
 */
const follow = async (
  files: readonly string[],
  script: (() => void)[] = [],
  atEnd?: (file: string) => void,
) => {
  const real = watch()
  const scripted: Watch = {
    async *read(file) {
      for await (const piece of real.read(file)) {
        if (piece.length === 0) atEnd?.(file)
        yield piece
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
    { openFile, isFile, watch: () => scripted, now: () => (time += 1000) },
  )
  const code = await main(['check', '--follow', ...files], io)
  process.emit('SIGINT')
  return { code, stdout: stdout(), stderr: stderr(), left: script.length }
}

test.serial('lines are judged as they come, up to the last before Ctrl-C', async (t) => {
  const { code, stdout, stderr } = await follow([s1, s2], [adds(s1, asks), adds(s2, votes)])
  t.regex(stderr, /so far: conforms, 3 events\n/)
  t.regex(stdout, /: conforms, 4 events/)
  t.is(code, 0)
})

test.serial(
  "a receive is not accused whose send was written just after its sender's log was read",
  async (t) => {
    const pending: (() => void)[] = []
    const arm = (): void => void pending.push(adds(s1, asks), adds(s2, votes))
    const { stdout } = await follow([s1, s2], [arm], (file) => {
      if (file === s1) for (const write of pending.splice(0)) write()
    })
    t.regex(stdout, /: conforms, 4 events/)
  },
)

test.serial(
  'a message from nowhere ends the check by itself, though its sender stays silent',
  async (t) => {
    t.like(await follow([s1, s2], [adds(s2, votes), adds(s1, asks)]), { code: 1, left: 1 })
  },
)

test.serial('one file is followed too, until a line differs', async (t) => {
  const wrong = { server: 's1', action: 'Timeout', state: { currentTerm: 7 } }
  const followed = await follow([s1], [adds(s1, asks), adds(s1, wrong), adds(s1, votes)])
  t.regex(followed.stdout, /s1:4/)
  t.like(followed, { code: 1, left: 1 })
})

test.serial('half a line counts for nothing, however long, and may be cut off again', async (t) => {
  const long = { ...asks, note: 'x'.repeat(600_000) }
  const tear = (): void => appendFileSync(s1, text(long).slice(0, 500_000))
  const mend = (): void => truncateSync(s1, start('s1').length)
  t.regex((await follow([s1], [tear, mend, adds(s1, long)])).stdout, /: conforms, 2 events/)
})

test.serial('a first line is waited for, and without one there is no verdict', async (t) => {
  writeFileSync(s1, text(header))
  t.like(await follow([s1]), { code: 2, stdout: '' })
  const { code, stderr } = await follow([s1, s2], [adds(s1, asks), adds(s2, votes)])
  t.regex(stderr, /s1: waiting for the first line/)
  t.is(code, 0)
})

const refused = test.macro(async (t, following: () => ReturnType<typeof follow>, why: RegExp) => {
  const { code, stdout, stderr } = await following()
  t.regex(stderr, why)
  t.deepEqual([code, stdout], [2, ''])
})
const holding =
  (...lines: readonly object[]) =>
  () => {
    writeFileSync(s1, text(...lines))
    return follow([s1])
  }

test.serial('a pipe is refused', refused, () => follow(['-']), /no pipes/)
test.serial('an empty file is refused', refused, holding(), /empty/)
test.serial(
  'a header without options is refused',
  refused,
  holding({ ...header, options: undefined }, asks),
  /s1:1: --follow needs "options"/,
)
test.serial('groups are refused', refused, holding(header, { ...asks, group: 'a' }), /groups/)
test.serial(
  "etcd's log is refused",
  refused,
  () => follow(['traces/peers/etcd-3.7.0-trace-log.ndjson']),
  /read whole/,
)
test.serial(
  'a bad line that comes later is refused',
  refused,
  () => follow([s1, s2], [adds(s2, { x: 1 })]),
  /s2:3: /,
)
test.serial(
  'a file that shrinks is refused',
  refused,
  () => follow([s1, s2], [() => truncateSync(s2)]),
  /s2: .*only to grow/,
)
test.serial(
  'a file that vanishes is refused',
  refused,
  () => follow([s1], [() => rmSync(s1)]),
  /only to grow/,
)
