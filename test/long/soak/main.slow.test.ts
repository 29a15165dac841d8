import test from 'ava'
import { main, soak } from './main.ts'

type Judge = Parameters<typeof soak>[3]

/** The exit code and what is told of a soak. */
const soaked = async (seeds: number, steps: number, judge: Judge) => {
  const told: string[] = []
  const code = await soak(1, seeds, steps, judge, (line) => told.push(line))
  return { code, told: told.join('\n') }
}

test('a seed whose clients saw nothing fails, and does not end the soak', async (t) => {
  const { code, told } = await soaked(2, 1, null)
  t.is(code, 1)
  t.regex(told, /^there is no Go here: histories are NOT judged\n✗ seed 1: [^]*✗ seed 2: /)
  t.regex(told, /\n0 seeds of 1 steps passed, 2 failed$/)
})

test('a seed passes where its history is accepted', async (t) => {
  const { code, told } = await soaked(1, 1000, () => Promise.resolve('linearizable'))
  t.deepEqual([code, told], [0, '✓ seed 1\n1 seeds of 1000 steps passed, 0 failed'])
})

test('a seed fails where its history is not accepted, and is told with what shows it again', async (t) => {
  for (const verdict of ['not linearizable', 'undecided'] as const) {
    const { code, told } = await soaked(1, 1000, () => Promise.resolve(verdict))
    t.is(code, 1)
    t.true(told.startsWith(`✗ seed 1: Porcupine: ${verdict}\n  again: raft-conformance simulate `))
  }
})

test('a judge that fails on a seed does not end the soak', async (t) => {
  const { code, told } = await soaked(1, 1000, () => Promise.reject(new Error('out of memory')))
  t.is(code, 1)
  t.regex(told, /^✗ seed 1: out of memory\n/)
})

test('what cannot be run is refused', async (t) => {
  t.is(await main(['--seeds', 'many']), 2)
  t.is(await main(['--seeds', '0']), 2)
  t.is(await main(['--weeks', '2']), 2)
  t.is(await main(['--help']), 0)
})
