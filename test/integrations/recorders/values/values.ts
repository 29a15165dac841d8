/** Records TypeScript's values for values.slow.test.ts, which describes the arguments. */
import { argv, stderr } from 'node:process'
import { openRecorder } from '../../../../integrations/recorders/typescript/raftTrace.ts'

const [mode, argument = ''] = argv.slice(2)
const trace = openRecorder('s1', ['s1'])
const respond = (response: unknown, note?: unknown) =>
  trace.record({ applied: [{ index: 1, response }], note })

const forms: readonly (readonly [value: unknown, json: string])[] = [
  [undefined, 'null'],
  [{ absent: undefined, items: [undefined] }, '{"items":[null]}'],
  [Buffer.from('é😀'), '"é😀"'],
  [Uint8Array.of(1, 0xc3, 0xa9, 0xc3, 0xff).subarray(1), '"é\\udcc3\\udcff"'],
  [Uint8Array.of(0x80).buffer, '"\\udc80"'],
  [new DataView(Uint8Array.of(0x61, 0x62).buffer, 1), '"b"'],
  [Int32Array.of(-1, 256), '[-1,256]'],
  ['\ud800', '"\\ud800"'],
  [2n ** 64n + 1n, '18446744073709551617'],
  [[2 ** 60, -0, 0.5], '[1152921504606846976,0,0.5]'],
  [new Map([[1, undefined]]), '{"1":null}'],
  [new Map([[{ b: 1, a: 2 }, 3]]), '{"{\\"a\\":2,\\"b\\":1}":3}'],
  [new Set(['b', 'a']), '["a","b"]'],
  [new Set([{ a: 2, b: 1 }, JSON.parse('{"b":2,"a":1}')]), '[{"a":1,"b":2},{"a":2,"b":1}]'],
  [new Date(0), '"1970-01-01T00:00:00.000Z"'],
  [new RangeError('full'), '{"name":"RangeError","message":"full"}'],
  [new URL('raft://s1/x'), '"raft://s1/x"'],
]

const cycle: unknown[] = []
cycle.push(cycle)

const refused: Readonly<Record<string, unknown>> = {
  'not-finite': NaN,
  'same-keys': new Map<unknown, number>().set(1, 1).set('1', 2),
  opaque: /x/,
  function: { respond },
  cycle,
}

if (mode === 'forms') {
  for (const [value, json] of forms) respond(value, json)
} else if (mode === 'refuse') {
  try {
    respond(refused[argument])
  } catch (error) {
    stderr.write(String(error))
  }
} else if (mode === 'unobserved') {
  trace.record({
    action: undefined,
    state: { role: undefined, log: [{ term: 1, value: undefined }] },
    applied: [{ index: 1, skipped: true, response: undefined, writes: undefined }],
    results: { succeeded: [{ command: 'a', value: undefined }] },
    note: NaN,
  })
} else {
  const [first, second] = [Buffer.of(0, 0x80), Buffer.of(0, 0x81)]
  const reply = (n: bigint) => new Map([['x', [Buffer.from('ok'), n]]])
  const writes = new Map<unknown, number>().set(first, 1).set(second, 2).set('gone', 3)
  trace.record({ applied: [{ index: 1, response: reply(2n ** 60n), writes }] })
  trace.record({ applied: [{ index: 2, writes: { gone: undefined } }] })
  trace.record({ results: { succeeded: [{ command: 'a', value: reply(BigInt(argument)) }] } })
  const served = [
    { id: 'q', key: first, value: 1 },
    { id: 'r', key: 'gone', value: undefined },
  ]
  trace.record({ reads: { begun: ['q', 'r'], served } })
}
trace.flush()
