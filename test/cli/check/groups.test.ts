/** Tests multi-Raft traces, in which each Raft group is checked as a separate run. */
import { Readable } from 'node:stream'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { main } from '../../../src/cli/program.ts'
import { specIo } from '../specIo.ts'

const header = '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}'
const timeout = (group: string, server: string, currentTerm: number): string =>
  JSON.stringify({ server, group, action: 'Timeout', state: { currentTerm } })

const check = async (lines: readonly string[], file = 'run.ndjson') => {
  const { io, stdout, stderr } = specIo({ [file]: [header, ...lines, ''].join('\n') })
  const code = await main(['check', file], io)
  return { code, stdout: stdout(), stderr: stderr() }
}

test('each Raft group is checked separately and keeps its original line numbers', async (t) => {
  const lines = [timeout('7', 's1', 1), timeout('12', 's1', 1), timeout('7', 's1', 2)]
  const right = await check(lines)
  t.is(right.code, 0)
  t.regex(right.stdout, /^2 runs: 2 passed\n/)
  const wrong = await check([...lines, timeout('12', 's1', 1)])
  t.is(wrong.code, 1)
  t.regex(wrong.stdout, /^run\.ndjson:5, group 12: conformance: deviates/)
  t.regex(wrong.stdout, /\nrun\.ndjson, group 12: safety: no violation found in 2 events\n/)
})

test('a blank line after the header does not hide the groups', async (t) => {
  const { code, stdout } = await check(['', timeout('a', 's1', 1), timeout('b', 's1', 1)])
  t.is(code, 0)
  t.regex(stdout, /^2 runs: 2 passed\n/)
})

test('a line without a group is rejected if other lines have one', async (t) => {
  const { code, stderr } = await check([timeout('7', 's1', 1), '{"server":"s1"}'])
  t.is(code, 2)
  t.regex(
    stderr,
    /^run\.ndjson:3: group does not match the earlier lines; set "group" on every line or on none/,
  )
})

test('invalid UTF-8 is reported even if it precedes the first group of its file', async (t) => {
  const files = {
    s1: `${header}\n${timeout('a', 's1', 1)}\n`,
    s2: `${header}\n{"server":"s2","group":"a","note":"\u00ff"}\n`,
    s3: `${header}\n`,
  }
  const { io, stderr } = specIo(files, {
    openFile: (path) => {
      const bytes = Buffer.from(files[path as keyof typeof files], 'latin1')
      return Promise.resolve(E.right(Readable.from([bytes])))
    },
  })
  t.is(await main(['check', 's1', 's2', 's3', '--one-run'], io), 2)
  t.regex(stderr(), /^s2:2: invalid UTF-8/)
})
