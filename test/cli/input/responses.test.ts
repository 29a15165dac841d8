/** Tests an adapter's responses with other line ends and encodings. */
import test from 'ava'
import { spawnAdapter } from '../../../src/cli/io/AdapterProcess.ts'
import { readReadyResponse, readStepResponse } from '../../../src/trace/Adapter.ts'
import { TEST_TIMEOUT_S } from '../../Timeout.ts'
import { type Contents, latin1, powerShell } from './SavedFiles.ts'

const READY = { ready: true, implementation: { name: 'café' }, does: [] }
const LINE = `${JSON.stringify(READY)}\n`

/** Returns the parsed response of a process that writes the given bytes, or the message of its failure. */
const responseOf = async (contents: Contents, seconds = TEST_TIMEOUT_S) => {
  const octal = [...Buffer.from(contents)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`)
  const adapter = spawnAdapter(`read -r line; printf '${octal.join('')}'; read -r line`, 1000)
  const line = await adapter.request('', seconds)
  await adapter.close()
  if (line._tag === 'Left') return line.left.message
  const response = readReadyResponse(line.right)
  return response._tag === 'Left' ? response.left : response.right
}

const failureOf = async (contents: Contents, seconds?: number) =>
  JSON.stringify(await responseOf(contents, seconds))

test('a response may have accents, CRLF and a byte order mark', async (t) => {
  for (const text of [LINE, LINE.replace('\n', '\r\n'), `\ufeff${LINE}`])
    t.deepEqual(await responseOf(text), READY)
})

test('a response in another encoding, or a blank line, is rejected with the cause', async (t) => {
  for (const bytes of [latin1(LINE), powerShell(LINE)])
    t.regex(await failureOf(bytes), /invalid UTF-8; set the encoding of its standard output/)
  t.regex(await failureOf('\n'), /unexpected end at column 1, expected one JSON object/)
})

test('a response that ends with a carriage return is shown when the time is up', async (t) => {
  // On a busy machine, the time can be up before the process has written anything.
  let failure = ''
  for (let seconds = 0.25; seconds < TEST_TIMEOUT_S && !failure.includes('it wrote'); seconds *= 2)
    failure = await failureOf('{}\r', seconds)
  t.regex(failure, /did not respond within .* \(it wrote .*\{\}.* without a newline\)/)
})

test('a response with too many messages is rejected', (t) => {
  const sent = Array.from({ length: 10_001 }, () => ({}))
  t.like(readStepResponse(JSON.stringify({ state: {}, sent })), {
    left: 'sent has 10001 items, expected at most 10000; shorten the list',
  })
})
