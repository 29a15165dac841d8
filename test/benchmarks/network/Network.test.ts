/** Compares the benchmark's measurements with results that follow from its settings by arithmetic. */
import assert from 'node:assert/strict'
import test from 'ava'
import { newLink } from '../../../src/sim/Link.ts'
import { hostContestant } from './hostContestant.ts'
import { type NetworkTrial, runTrial } from './Network.ts'

const link = { latencyMs: 10, bytesPerMs: Infinity, maxBacklogBytes: Infinity }

const run = async (changes: Partial<NetworkTrial>) => {
  const trial = { link, commands: 1, commandBytes: 100, ...changes }
  return runTrial(await hostContestant('.', true), trial)
}

const metricsOf = async (changes: Partial<NetworkTrial>) => {
  const outcome = await run(changes)
  return typeof outcome === 'string' ? assert.fail(outcome) : outcome
}

test('a link sends one message at a time, and drops messages while its backlog is full', (t) => {
  const send = newLink({ latencyMs: 5, bytesPerMs: 10, maxBacklogBytes: 200 })
  t.deepEqual(
    [0, 0, 0, 1, 100].map((nowMs) => send(nowMs, 100)),
    [15, 25, null, 35, 115],
  )
})

test('a command takes a round trip and a sync, and a read takes a round trip', async (t) => {
  t.like(await metricsOf({ readAfterMs: 50 }), { durationMs: 21, readMs: 20 })
})

test('a client waits for each result', async (t) => {
  const { durationMs } = await metricsOf({ clients: 2, commands: 6 })
  t.is(Math.round(durationMs), 3 * 21)
})

test('commands at a fixed interval do not wait for each other', async (t) => {
  t.like(await metricsOf({ commands: 3, intervalMs: 5 }), { durationMs: 10 + 21, latencyMs: 21 })
})

test('a large command also takes the time to transmit it, and counts once per link', async (t) => {
  const metrics = await metricsOf({ link: { ...link, bytesPerMs: 10_000 }, commandBytes: 500_000 })
  t.is(Math.round(metrics.durationMs), 21 + 50)
  t.is(metrics.wireRatio.toFixed(2), '1.00')
})

test('a trial has no metrics if the leader steps down', async (t) => {
  t.is(await run({ loss: 1 }), 'deposed')
})
