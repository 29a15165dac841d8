import { readFileSync } from 'node:fs'
import { fc, testProp } from '@fast-check/ava'
import { Ajv2020 } from 'ajv/dist/2020.js'
import test from 'ava'
import { type ActionName, actions } from '../../src/raft/Actions.ts'
import type { Codec, Form } from '../../src/trace/Codec.ts'
import { decodeValue, explain } from '../../src/trace/explain.ts'
import { ACTIONS, TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { headerSchema, lineSchema, type JsonSchema } from '../../scripts/generate/Schema.ts'
import { sweepSize } from '../Sweep.ts'
import { accepted, edit, edited } from './Arbitraries.ts'
import { PACKAGE_ROOT } from '../../src/cli/io/PackagePaths.ts'

const isLeft = (codec: Codec<unknown>, value: unknown): boolean =>
  codec.decode(value)._tag === 'Left'

test('the package exports the JSON schemas under their repository paths', (t) => {
  for (const name of ['traces/schema/header.schema.json', 'traces/schema/line.schema.json'])
    t.is(import.meta.resolve(`raft-conformance/${name}`), new URL(name, PACKAGE_ROOT).href)
})

/** Returns the property names of every object that a schema defines. */
const keysOf = (schema: JsonSchema): readonly string[] =>
  Object.values(schema['$defs'] as Readonly<Record<string, JsonSchema>>).flatMap((definition) =>
    Object.keys(definition['properties'] as JsonSchema),
  )

const tracePage = readFileSync(new URL('docs/reference/trace-format.md', PACKAGE_ROOT), 'utf8')

test('docs/reference/trace-format.md mentions every action and every key of the format', (t) => {
  // Collect inline code spans, ignoring fenced code blocks.
  const written = tracePage.replaceAll(/^```[^]*?^```$/gm, '').matchAll(/`([^`\n]+)`/g)
  const named = new Set([...written].flatMap(([, code = '']) => code.match(/\w+/g) ?? []))
  const names = new Set([...ACTIONS, ...keysOf(headerSchema()), ...keysOf(lineSchema())])
  t.true(names.size > 100)
  t.deepEqual(
    [...names].filter((name) => !named.has(name)),
    [],
  )
})

test('docs/reference/trace-format.md lists the correct options for each optional action', (t) => {
  const rows = tracePage.matchAll(/^\| (`\w+`(?:, `\w+`)*) \| ([\w, ]+) \|.*\|.*\|$/gm)
  const documented = [...rows].flatMap(([, names = '', options = '']) =>
    names.split(', ').map((name) => [name.replaceAll('`', ''), options] as const),
  )
  t.true(documented.length > 20)
  for (const [name, options] of documented)
    t.is(actions[name as ActionName].requires?.join(', '), options, name)
})

const both = [
  ['header', TraceHeader, headerSchema()],
  ['line', TraceLine, lineSchema()],
] as const

for (const [name, codec, schema] of both) {
  const accepts = new Ajv2020({ strictTypes: true }).compile(schema)
  const form: Form = codec.form

  testProp(`the codec and the schema accept every valid ${name}`, [accepted(form)], (t, value) => {
    t.true(codec.is(value))
    t.true(accepts(value))
  })

  testProp(
    `the codec and the schema agree on a randomly edited ${name}`,
    [accepted(form), fc.array(edit, { minLength: 1, maxLength: 3 })],
    (t, value, edits) => {
      const wrong = edits.reduce(edited, value)
      // A client ID such as -1 is valid, but `is` accepts only the string that decoding makes of it.
      const decoded = decodeValue<unknown>(codec, name, wrong)
      const canonical = accepts(wrong) && decoded._tag === 'Right' ? decoded.right : wrong
      t.is(codec.is(canonical), accepts(wrong))
      t.is(isLeft(codec, wrong), !codec.is(wrong))
    },
    { numRuns: sweepSize(2000, 100) },
  )

  testProp(
    `the codec and the schema agree on whether arbitrary JSON is a valid ${name}`,
    [fc.jsonValue()],
    (t, value) => {
      t.is(codec.is(value), accepts(value))
    },
  )
}

test('random edits produce both valid and invalid trace lines', async (t) => {
  const edits = await fc.sample(fc.tuple(accepted(TraceLine.form), edit), {
    numRuns: 1000,
    seed: 1,
  })
  const rejected = edits.filter(([value, one]) => !TraceLine.is(edited(value, one))).length
  t.true(rejected > 200 && rejected < 950, `${rejected}`)
})

const problem = (codec: Codec<unknown>, value: unknown): string => {
  const decoded = codec.decode(value)
  return decoded._tag === 'Left' ? explain('the line', decoded.left) : 'accepted'
}

/** Returns an empty array nested `levels` deep. */
const nested = (levels: number): unknown => {
  let value: unknown = []
  for (let level = 1; level < levels; level++) value = [value]
  return value
}

const invalidLines: readonly (readonly [value: unknown, message: string])[] = [
  [null, 'the line is null, expected a JSON object'],
  [
    { server: 's1', note: nested(101) },
    `note is ${'['.repeat(40)}..., expected a JSON value nested at most 100 levels deep`,
  ],
  [
    { server: nested(20_000) },
    `server is ${'['.repeat(40)}..., expected a server ID (a non-empty string)`,
  ],
  [[], 'the line is [], expected a JSON object'],
  [{}, 'server is missing, expected a server ID (a non-empty string)'],
  [{ server: '' }, 'server is "", expected a server ID (a non-empty string)'],
  [
    { server: 's1', state: { currentTerm: '1' } },
    'state.currentTerm is "1", expected an integer from -1000000000 to 1000000000',
  ],
  [
    { server: 's1', state: { commitIndex: 1.5 } },
    'state.commitIndex is 1.5, expected an integer from -1000000000 to 1000000000',
  ],
  // This term must not wrap around to 1 in 32-bit arithmetic.
  [
    { server: 's1', message: { term: 1 + 2 ** 32 } },
    'message.term is 4294967297, expected an integer from -1000000000 to 1000000000',
  ],
  [
    { server: 's1', state: { role: 'leader' } },
    'state.role is "leader", expected one of Follower, PreCandidate, Candidate, Leader; did you mean "Leader"?',
  ],
  [
    { server: 's1', state: { votedFor: 3 } },
    'state.votedFor is 3, expected a server ID (a non-empty string), or null',
  ],
  [
    { server: 's1', state: { nextIndex: { 's 2': null } } },
    'state.nextIndex["s 2"] is null, expected an integer from -1000000000 to 1000000000',
  ],
  [
    { server: 's1', state: { logTail: { from: 1 } } },
    'state.logTail.entries is missing, expected an array of items, each a JSON object',
  ],
  [
    { server: 's1', sent: [{ type: 'RequestVoteRequest' }, { type: 'Vote' }] },
    'sent[1].type is "Vote", expected one of RequestVoteRequest, RequestVoteResponse, PreVoteRequest, PreVoteResponse, TimeoutNowRequest, AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse',
  ],
  [
    { server: 's1', message: { type: 'RequestVoteResponse', success: true } },
    'message has the unknown key "success", expected one of type, source, dest, term, voteGranted',
  ],
  [
    {
      server: 's1',
      state: { log: [{ term: 1, value: 'x', configuration: { voters: ['s1'] } }] },
    },
    'state.log[0] has both value and configuration, expected only one',
  ],
  [
    { server: 's1', action: 'ChangeConfiguration', args: { newVoters: ['s1', 's1'] } },
    'args.newVoters is ["s1","s1"], expected an array of distinct items, each a server ID (a non-empty string)',
  ],
  [
    { server: 's1', action: 'Restart', actions: ['Restart'] },
    'the line has both action and actions, expected only one',
  ],
  [
    { server: 's1', mesage: {} },
    'the line has the unknown key "mesage", expected one of server, group, action, actions, args, message, shortened, state, sent, digest, earlierDigests, executed, applied, reads, results, rejectedChanges, diskLost, interrupted, note',
  ],
]

test('the error for an invalid trace line gives the path, the actual value, and the expected value', (t) => {
  invalidLines.forEach(([value, message]) => t.is(problem(TraceLine, value), message))
})

test('the error for a misspelled action suggests the correct name', (t) => {
  for (const wrong of ['Tiemout', 'Timeot', 'Timeoutt', 'timeout', 'Timeoux'])
    t.regex(
      problem(TraceLine, { server: 's1', action: wrong }),
      /; did you mean "Timeout"\?$/,
      wrong,
    )
  t.notRegex(problem(TraceLine, { server: 's1', action: 'Explode' }), /did you mean/)
})

test('a trace line accepts any JSON value in note, but only at the top level', (t) => {
  t.true(TraceLine.is({ server: 's1', note: { any: ['thing', null] } }))
  t.false(TraceLine.is({ server: 's1', state: { note: 1 } }))
})

test('inherited object keys such as constructor are rejected as unknown', (t) => {
  for (const key of ['constructor', 'toString', '__proto__'])
    t.false(TraceLine.is(JSON.parse(`{"server":"s1","${key}":1}`)), key)
  t.false(TraceHeader.is({ format: 'raft-trace', version: 1 }))
})
