/** A worker that restarts a server whose state machine copies its state, and posts lastApplied. */
import { parentPort } from 'node:worker_threads'
import { emptyDisk, recover } from '../../src/raft/Disk.ts'
import { fromEntries } from '../../src/raft/Log.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import { register } from '../../src/raft/StateMachine.ts'
import { step } from '../../src/raft/step.ts'

const state = Array<number>(50_000).fill(0.5)
const machine = { ...register, apply: () => ({ state: [...state], response: null }) }
const constants = constantsOf(['s1'], { options: ['LeaderNoOp'], machine })
const log = fromEntries(Array.from({ length: 1000 }, () => ({ term: 1, value: 'x' })))
const restarted = recover(constants, 's1', { ...emptyDisk(constants), currentTerm: 1, log })
parentPort?.postMessage(step(constants, restarted, { _tag: 'ElectionTimeout' }).server.lastApplied)
