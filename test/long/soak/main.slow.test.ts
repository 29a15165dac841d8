import test from 'ava'
import { main, soak } from './main.ts'

type HistoryChecker = Parameters<typeof soak>[3]

/** Runs the soak test from seed 1. Returns its exit code and output. */
const runSoak = async (seeds: number, steps: number, checkHistory: HistoryChecker) => {
  const output: string[] = []
  const code = await soak(1, seeds, steps, checkHistory, (line) => output.push(line))
  return { code, output: output.join('\n') }
}

test('a seed with no completed client operations fails, and the soak test continues', async (t) => {
  const { code, output } = await runSoak(2, 1, null)
  t.is(code, 1)
  t.regex(output, /^Go is not installed, so histories are NOT checked.*\n✗ seed 1: [^]*✗ seed 2: /)
  t.regex(output, /\n0 seeds passed, 2 failed \(1 step per seed\)$/)
})

test('a seed passes if its history is linearizable', async (t) => {
  const { code, output } = await runSoak(1, 1000, () => Promise.resolve('linearizable'))
  t.deepEqual([code, output], [0, '✓ seed 1\n1 seed passed, 0 failed (1,000 steps per seed)'])
})

test('a seed whose history is not accepted fails with the commands that reproduce it', async (t) => {
  for (const verdict of ['not linearizable', 'inconclusive'] as const) {
    const { code, output } = await runSoak(1, 1000, () => Promise.resolve(verdict))
    t.is(code, 1)
    t.true(
      output.startsWith(`✗ seed 1: Porcupine: ${verdict}\n  rerun: raft-conformance simulate `),
    )
  }
})

test('an error in the linearizability checker is reported as a failure of that seed', async (t) => {
  const { code, output } = await runSoak(1, 1000, () => Promise.reject(new Error('out of memory')))
  t.is(code, 1)
  t.regex(output, /^✗ seed 1: out of memory\n/)
})

test('invalid arguments exit with code 2, and --help exits with code 0', async (t) => {
  t.is(await main(['--seeds', 'many']), 2)
  t.is(await main(['--seeds', '0']), 2)
  t.is(await main(['--weeks', '2']), 2)
  t.is(await main(['--help']), 0)
})
