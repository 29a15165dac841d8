import test from 'ava'
import { statusLine } from '../../src/cli/statusLine.ts'
import { memoryIo } from './memoryIo.ts'

test('progress prints nothing if standard error is not a terminal', (t) => {
  const memory = memoryIo()
  const progressLine = statusLine(memory.io)
  progressLine.update(() => 'never shown')
  progressLine.clear()
  t.is(memory.stderr(), '')
})

test('progress redraws one line at most ten times per second and then erases it', (t) => {
  let now = 0
  const memory = memoryIo({}, { stderrIsTerminal: true, width: 8, now: () => now })
  const progressLine = statusLine(memory.io)
  for (now = 0; now < 250; now += 50) progressLine.update(() => `at ${now} ms`)
  progressLine.clear()
  progressLine.clear()
  const line = '\r\u001b[2K'
  t.is(memory.stderr(), `${line}at 0 ms${line}at 100 ${line}at 200 ${line}`)
})
