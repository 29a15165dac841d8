import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import { findOptionConflict } from '../../src/raft/OptionConflicts.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import type { Lines, TraceProblem } from '../../src/trace/Lines.ts'
import { SAVE_AS_UTF8 } from '../../src/trace/Utf8.ts'
import type { NumberedLine } from '../../src/trace/OpenTrace.ts'
import { openTrace } from './openTrace.ts'
import { headerText, lineText } from '../../src/trace/Write.ts'

const HEADER = '{"format":"raft-trace","version":1,"servers":["s1","s2"]}'

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text)

async function* inChunks(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array, void> {
  for (let at = 0; at < bytes.length; at += size)
    yield await Promise.resolve(bytes.subarray(at, at + size))
}

/** The result of reading a trace to its end or to its first error. */
interface Read {
  readonly header?: TraceHeader
  readonly lines: readonly NumberedLine[]
  readonly tornLine?: number
  readonly problem?: TraceProblem
}

const withBatch = (read: Read, batch: Lines<NumberedLine>): Read =>
  batch._tag === 'Left'
    ? { ...read, problem: batch.left }
    : { ...read, ...batch.right, lines: [...read.lines, ...batch.right.lines] }

const readAll = async (
  text: string | Uint8Array,
  size = 10,
  maxLineLength?: number,
): Promise<Read> => {
  const bytes = typeof text === 'string' ? utf8(text) : text
  const opened = await openTrace(inChunks(bytes, size), maxLineLength)
  if (opened._tag === 'Left') return { lines: [], problem: opened.left }
  let read: Read = { header: opened.right.header, lines: [] }
  for await (const batch of opened.right.batches) read = withBatch(read, batch)
  return read
}

const numbers = ({ lines }: Read) => lines.map(({ number }) => number)

test('reads the header and numbers the lines that follow it', async (t) => {
  const read = await readAll(`${HEADER}\n{"server":"s1"}\n{"server":"s2","sent":[]}\n`)
  t.deepEqual(read.header?.servers, ['s1', 's2'])
  t.deepEqual(read.lines, [
    { number: 2, line: { server: 's1' } },
    { number: 3, line: { server: 's2', sent: [] } },
  ])
  t.is(read.problem, undefined)
  t.is(read.tornLine, undefined)
})

test('the result of reading a trace does not depend on chunk boundaries', async (t) => {
  const text = `\ufeff${HEADER}\r\n{"server":"s1","note":"\u2028"}\r\n\r\n  \n{"server":"s2"}\n{"ser`
  const full = await readAll(text, 1000)
  t.deepEqual(numbers(full), [2, 5])
  t.is(full.tornLine, 6)
  for (let size = 1; size < text.length; size += 1)
    t.deepEqual(await readAll(text, size), full, `chunk size ${size}`)
})

test('ignores a byte order mark and carriage returns', async (t) => {
  const read = await readAll(`\ufeff${HEADER}\r\n{"server":"s1"}\r\n`)
  t.deepEqual(read.lines, [{ number: 2, line: { server: 's1' } }])
})

test('skips blank lines but counts them in line numbers', async (t) => {
  t.deepEqual(numbers(await readAll(`\n${HEADER}\n\n \t\n{"server":"s1"}\n\n`)), [5])
})

test('reports and skips a partially written last line', async (t) => {
  const read = await readAll(`${HEADER}\n{"server":"s1"}\n{"server":"s1","act`)
  t.deepEqual(numbers(read), [2])
  t.is(read.tornLine, 3)
  t.is(read.problem, undefined)
})

test('reads a complete last line that has no trailing newline', async (t) => {
  const read = await readAll(`${HEADER}\n{"server":"s1"}`)
  t.deepEqual(numbers(read), [2])
  t.is(read.tornLine, undefined)
})

const LINES_1_TO_6 = `${HEADER}\n${'{"server":"s1"}\n'.repeat(5)}`

test('yields the lines before invalid JSON and then reports its line number', async (t) => {
  const read = await readAll(`${LINES_1_TO_6}{"server":}\n{"server":"s1"}\n`)
  t.deepEqual(numbers(read), [2, 3, 4, 5, 6])
  t.deepEqual(read.problem, {
    line: 7,
    message:
      'invalid JSON: "{\\"server\\":}" has an unexpected "}" at column 11, expected one JSON object per line; correct or remove the line',
  })
})

test('reports an unknown action, a wrong type, an unknown key, and a duplicate key', async (t) => {
  const at7 = async (line: string) => (await readAll(`${LINES_1_TO_6}${line}\n`)).problem
  t.regex((await at7('{"server":"s1","action":"Explode"}'))?.message ?? '', /^action is "Explode"/)
  t.regex((await at7('{"server":5}'))?.message ?? '', /^server is 5, expected/)
  t.regex(
    (await at7('{"server":"s1","x":1}'))?.message ?? '',
    /^the line has the unknown key "x".*move custom data to the top-level "note" field$/,
  )
  t.is((await at7('{"server":5}'))?.line, 7)
  t.regex(
    (await at7('{"server":"s1","state":{"currentTerm":7,"currentTerm":1}}'))?.message ?? '',
    /^an object has the key "currentTerm" twice/,
  )
})

test('rejects a server ID that is not in the header, wherever it occurs in a line', async (t) => {
  const message = async (line: string) => (await readAll(`${HEADER}\n${line}\n`)).problem?.message
  const rest =
    'expected a server listed in the header (s1, s2); correct the ID or add it to the header'
  t.is(await message('{"server":"s9"}'), `server is "s9", ${rest}`)
  t.is(await message('{"server":"s1","args":{"j":"s9"}}'), `args.j is "s9", ${rest}`)
  t.is(
    await message('{"server":"s1","args":{"newVoters":["s1","s9"]}}'),
    `args.newVoters contains "s9", ${rest}`,
  )
  t.is(await message('{"server":"s1","message":{"dest":"s9"}}'), `message.dest is "s9", ${rest}`)
  t.is(
    await message('{"server":"s1","sent":[{"source":"s1"},{"source":"s9"}]}'),
    `sent[1].source is "s9", ${rest}`,
  )
  t.is(
    await message('{"server":"s1","state":{"votedFor":"s9"}}'),
    `state.votedFor is "s9", ${rest}`,
  )
  t.is(await message('{"server":"s1","state":{"votedFor":null}}'), undefined)
  t.is(
    await message('{"server":"s1","state":{"votesGranted":["s1","s9"]}}'),
    `state.votesGranted contains "s9", ${rest}`,
  )
  t.is(
    await message('{"server":"s1","state":{"nextIndex":{"s9":1}}}'),
    `state.nextIndex contains "s9", ${rest}`,
  )
})

test('ignores the entry that a leader keeps for itself in per-peer variables', async (t) => {
  const state = '{"nextIndex":{"s1":1,"s2":2},"matchIndex":{"s2":1},"commitIndex":1}'
  const { lines } = await readAll(`${HEADER}\n{"server":"s1","state":${state}}\n`)
  t.deepEqual(
    lines.map(({ line }) => line.state),
    [{ nextIndex: { s2: 2 }, matchIndex: { s2: 1 }, commitIndex: 1 }],
  )
})

test('rejects an argument that does not belong to an action of the line, or is ambiguous', async (t) => {
  const message = async (line: string) => (await readAll(`${HEADER}\n${line}\n`)).problem?.message
  t.is(
    await message('{"server":"s1","action":"Timeout","args":{"v":"x"}}'),
    'args.v is allowed only with ClientRequest or SessionRequest, but the line has Timeout; correct the action or remove the argument',
  )
  t.is(await message('{"server":"s1","action":"ClientRequest","args":{"v":"x"}}'), undefined)
  t.is(
    await message('{"server":"s1","args":{"v":"x"}}'),
    'args.v is allowed only with ClientRequest or SessionRequest, but the line has no action; add the action or remove the argument',
  )
  t.is(
    await message(
      '{"server":"s1","actions":["AdvanceCommitIndex","ApplyEntry","AdvanceCommitIndex"],"args":{"N":2}}',
    ),
    'args.N is ambiguous because the line has AdvanceCommitIndex and AdvanceCommitIndex, expected only one action that takes N; log state.commitIndex instead',
  )
})

test('rejects a file that is empty or has only blank lines', async (t) => {
  const empty =
    'the file is empty, expected a raft-trace; write a header line followed by one line per event'
  t.deepEqual((await readAll('')).problem, { message: empty })
  t.deepEqual((await readAll('\n \n')).problem, { message: empty })
})

test('the error for an invalid header shows the expected header', async (t) => {
  const beginning =
    /\(a trace must begin with a header: \{"format":"raft-trace","version":1,"servers":\[\.\.\.\]\}\)$/
  for (const text of ['{"format":"raft-trace"', 'hello\n', '{"version":1}\n', `[${HEADER}]\n`]) {
    const { problem } = await readAll(text)
    t.is(problem?.line, 1, text)
    t.regex(problem?.message ?? '', beginning, text)
  }
  const later = (await readAll(`${HEADER.replace('1', '2')}\n`)).problem?.message ?? ''
  t.regex(later, /^version is 2, expected 1;/)
})

test('reports a missing header if the first line looks like an event', async (t) => {
  const missingHeader = (line: number) => ({
    line,
    message: `missing header. Line ${line} looks like an event. Add this line above it, with your own server IDs: {"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}`,
  })
  t.deepEqual((await readAll('{"server":"s1","action":"Timeout"}\n')).problem, missingHeader(1))
  t.deepEqual((await readAll('\n{"state":{"currentTerm":1}}\n')).problem, missingHeader(2))
  const misspelled = await readAll(`${HEADER.replace('servers', 'server')}\n`)
  t.regex(misspelled.problem?.message ?? '', /^the header has the unknown key "server"/)
})

test('the error for an invalid line ends with a next step', async (t) => {
  const message = async (line: string) =>
    (await readAll(`${HEADER}\n${line}\n`)).problem?.message ?? ''
  t.regex(await message('{}'), /; add the field$/)
  t.regex(await message('{"server":5}'), /; correct the value$/)
  t.regex(
    await message('{"server":"s1","action":"Restart","actions":["Restart"]}'),
    /; remove one of them$/,
  )
  t.regex(await message('{"server":"s1","action":"Timeot"}'), /; did you mean "Timeout"\?$/)
})

test('rejects an initial state for a server that is not in the header', async (t) => {
  const header = (id: string) =>
    `${HEADER.slice(0, -1)},"initial":{"${id}":{"currentTerm":2,"role":"Follower","logLength":0}}}\n`
  t.is((await readAll(`${header('s1')}{"server":"s1"}\n`)).problem, undefined)
  t.is(
    (await readAll(header('s9'))).problem?.message,
    'initial has the unknown server "s9", expected one of s1, s2; correct the ID or add it to "servers"',
  )
})

test('rejects an initial voter that is not in the header', async (t) => {
  const header = (id: string) => `${HEADER.slice(0, -1)},"initialVoters":["${id}"]}\n`
  t.is((await readAll(`${header('s1')}{"server":"s1"}\n`)).problem, undefined)
  t.is(
    (await readAll(header('s9'))).problem?.message,
    'initialVoters has the unknown server "s9", expected one of s1, s2; correct the ID or add it to "servers"',
  )
})

test('rejects a header with an invalid combination of options', async (t) => {
  const { problem } = await readAll(`${HEADER.slice(0, -1)},"options":["LeaseRead"]}\n`)
  t.deepEqual(problem, { line: 1, message: findOptionConflict(['LeaseRead']) ?? '' })
})

test('rejects a line that exceeds the maximum length', async (t) => {
  const long = `${HEADER}\n{"server":"s1"}\n{"server":"s1","note":"${'x'.repeat(200)}"}\n`
  for (const size of [7, 1000]) {
    const read = await readAll(long, size, 100)
    t.deepEqual(numbers(read), [2], `chunk size ${size}`)
    t.is(read.problem?.line, 3, `chunk size ${size}`)
    t.regex(read.problem?.message ?? '', /longer than 100 characters/)
  }
  t.is((await readAll('x'.repeat(200), 10, 100)).problem?.line, 1)
})

test('closes the input after an error, an early exit, or a call to close', async (t) => {
  const closed: string[] = []
  const problems: string[] = []
  const open = async (name: string, text: string) => {
    async function* chunks(): AsyncGenerator<Uint8Array, void> {
      try {
        for (const line of text.split('\n')) yield await Promise.resolve(utf8(`${line}\n`))
      } finally {
        closed.push(name)
      }
    }
    const opened = await openTrace(chunks())
    return opened._tag === 'Right' ? opened.right : null
  }
  const line = '{"server":"s1"}'
  await open('bad header', `{}\n${line}`)
  const unread = await open('not read', `${HEADER}\n${line}`)
  await unread?.close()
  const left = await open('left early', `${HEADER}\n${line}\n${line}`)
  for await (const batch of left?.batches ?? []) if (batch._tag === 'Right') break
  const wrong = await open('bad line', `${HEADER}\n{}\n${line}`)
  for await (const batch of wrong?.batches ?? []) problems.push(batch._tag)
  t.is(problems.at(-1), 'Left')
  t.deepEqual(closed, ['bad header', 'not read', 'left early', 'bad line'])
})

/** Encodes a string as Latin-1, which is invalid UTF-8 for a word such as `café`. */
const latin1 = (text: string): Uint8Array => Uint8Array.from(text, (c) => c.charCodeAt(0))

test('yields the lines before invalid UTF-8 and then reports its line number', async (t) => {
  const text = `${HEADER}\n{"server":"s1"}\n{"server":"s1","note":"caf\u00e9"}\n{"server":"s1"}\n`
  for (const size of [1, 7, 1000]) {
    const read = await readAll(latin1(text), size)
    t.deepEqual(numbers(read), [2], `chunk size ${size}`)
    t.deepEqual(
      read.problem,
      { line: 3, message: `invalid UTF-8 at column 27; ${SAVE_AS_UTF8}` },
      `chunk size ${size}`,
    )
  }
  t.is((await readAll(latin1(text.trimEnd().slice(0, -16)))).problem?.line, 3)
  t.is((await readAll(utf8(text))).problem, undefined)
})

test('treats a last line that ends within a UTF-8 character as partially written', async (t) => {
  const full = utf8(`${HEADER}\n{"server":"s1"}\n{"server":"s1","note":"\u20ac`)
  const read = await readAll(full.subarray(0, -1))
  t.deepEqual([numbers(read), read.tornLine, read.problem], [[2], 3, undefined])
})

testProp(
  'openTrace never throws on arbitrary input',
  [
    fc.array(
      fc.oneof(fc.string(), fc.json(), fc.constantFrom('\n', HEADER, '{"server":"s1"}', '\r')),
    ),
  ],
  async (t, parts) => {
    const { header, problem } = await readAll(parts.join(''))
    t.true(problem !== undefined || header !== undefined)
  },
)

testProp(
  'a trace truncated at any point yields a prefix of its lines',
  [fc.nat({ max: 400 })],
  async (t, at) => {
    const lines: readonly TraceLine[] = [
      { server: 's1', action: 'Timeout', sent: [] },
      { server: 's2', state: { votedFor: null } },
    ]
    const header = headerText({ format: 'raft-trace', version: 1, servers: ['s1', 's2'] })
    const full = [header, ...lines.map(lineText)].join('\n')
    const cut = full.slice(0, Math.min(at, full.length))
    const read = await readAll(cut)
    if (cut.length < header.length) t.not(read.problem, undefined)
    else
      t.deepEqual(
        read.lines.map(({ line }) => line),
        lines.slice(0, read.lines.length),
      )
  },
)

test('rejects a header with a server ID that every object has as a property', async (t) => {
  for (const id of Object.getOwnPropertyNames(Object.prototype))
    t.deepEqual((await readAll(`${HEADER.replace('s2', id)}\n{"server":"s1"}\n`)).problem, {
      line: 1,
      message: `the server ID "${id}" is reserved, expected an ID that is not a property of JavaScript's Object.prototype; rename the server`,
    })
})
