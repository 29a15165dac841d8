import test from 'ava'
import { nodeIo } from '../../../src/cli/io/nodeIo.ts'
import { main } from '../../../src/cli/program.ts'
import { type BenchSettings, measureWorkload } from './Rows.ts'
import { type BenchWorkload, workloads } from './Workloads.ts'

const settings: BenchSettings = { baseline: 'older', seed: 1, scale: 1, seconds: 0 }

/** Exits with the code that is given for its checkout. */
const exiting = (codes: Record<string, number>): BenchWorkload => ({
  name: 'exit',
  prepare: () => (checkout) => ['-e', `process.exit(${codes[checkout]})`],
})

test('work with a size is measured at that size and at ten times that size', async (t) => {
  const filling: BenchWorkload = {
    name: 'fill',
    size: [10, 'MB'],
    prepare:
      ({ size }) =>
      () => ['-e', `Buffer.alloc(${size}e6, 1)`],
  }
  const [usual, larger] = await measureWorkload(filling, { ...settings, baseline: undefined })
  t.like([usual, larger], [{ size: 10 }, { size: 100 }])
  t.true((larger?.peakMemoryBytes ?? 0) > usual.peakMemoryBytes + 50e6)
  t.is(usual.baseline, undefined)
})

test('a baseline gets a ratio only if it has the same exit code', async (t) => {
  const [same] = await measureWorkload(exiting({ '.': 0, older: 0 }), settings)
  t.deepEqual(Object.keys(same.baseline ?? {}), ['ratio'])
  const [other] = await measureWorkload(exiting({ '.': 0, older: 3 }), settings)
  t.deepEqual(other.baseline, { code: 3 })
})

test('a run with the wrong exit code is not timed', async (t) => {
  await t.throwsAsync(measureWorkload(exiting({ '.': 2, older: 2 }), settings), {
    message: /^exit: exit code 2, expected 0/,
  })
})

test('every command has a workload', async (t) => {
  const help: string[] = []
  const stdout = (lines: readonly string[]) => Promise.resolve(void help.push(...lines))
  await main(['--help'], { ...nodeIo(), stdout })
  const commands = [...help.join('\n').matchAll(/^ {2}(\w+) \[options\]/gm)].map(([, name]) => name)
  const timed = workloads.map(({ name }) => /^\w+/.exec(name)?.[0])
  t.true(commands.includes('check'))
  t.deepEqual(
    commands.filter((name) => !timed.includes(name)),
    [],
  )
})
