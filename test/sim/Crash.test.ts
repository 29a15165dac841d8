import test from 'ava'
import { defaultTuning } from '../../src/host/HostSettings.ts'
import { advance, type HostInput, startHost } from '../../src/host/HostState.ts'
import { applyChange, diskOf, emptyDisk } from '../../src/raft/Disk.ts'
import type { Message } from '../../src/raft/Message.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import { crashPointsIn, effectsBeforeCrash } from '../../src/sim/Crash.ts'

const constants = constantsOf(['s1', 's2', 's3'])

const settings = { ...defaultTuning, constants }
const disk = emptyDisk(constants)
const fresh = startHost(settings, 's2', disk, { nowMs: 0, random: 0 })

const voteRequest: Message = {
  type: 'RequestVoteRequest',
  source: 's1',
  dest: 's2',
  term: 1,
  lastLogIndex: 0,
  lastLogTerm: 0,
  leadershipTransfer: false,
}

/** Returns the effects that are performed for each crash point of a step. */
const crashesOf = (input: HostInput<unknown>) => {
  const { effects } = advance(settings, fresh, input, { nowMs: 1000, random: 0 })
  return Array.from({ length: crashPointsIn(effects) }, (_, k) => effectsBeforeCrash(effects, k))
}

test('a step can crash before each effect, and is recorded once it has had an effect', (t) => {
  t.deepEqual(
    crashesOf({ _tag: 'Tick' }).map((effects) =>
      effects.map((each) => (each._tag === 'Send' ? each.message.dest : each._tag)),
    ),
    [[], ['Persist', 'Record'], ['Persist', 'Record', 's1'], ['Persist', 'Record', 's1', 's3']],
  )
})

test('at every crash point, the disk matches the actions that took effect', (t) => {
  const crashes = crashesOf({ _tag: 'Receive', message: voteRequest })
  t.is(crashes.length, 3)
  for (const effects of crashes) {
    const changes = effects.flatMap((each) => (each._tag === 'Persist' ? each.changes : []))
    const after = effects.find((each) => each._tag === 'Record')?.step.after ?? fresh.server
    t.deepEqual(changes.reduce(applyChange, disk), diskOf(constants, after))
  }
})
