import test from 'ava'
import { headerOf } from '../../../src/fuzz/Transcript.ts'
import { serverIds } from '../../../src/sim/Config.ts'
import { coreAdapter } from '../../fuzz/coreAdapter.ts'
import { fuzzOn } from './fuzzOn.ts'

test('the report of a stuck cluster says which servers were down and which links were cut', async (t) => {
  const core = coreAdapter({ grain: 'step' })
  const neverStepsDown = (line: string): string =>
    line.includes('"QuorumContactLapsed"')
      ? '{"refused":"not implemented"}'
      : core(line).replace('"ready":true', '$&,"mayDecline":["QuorumContactLapsed"]')
  const header = headerOf({ servers: serverIds(3), options: ['PreVote', 'CheckQuorum'] })
  const run = [header, { server: 's1', action: 'Restart' }].map((it) => `${JSON.stringify(it)}\n`)
  const { code, stdout } = await fuzzOn(neverStepsDown, ['run.ndjson', '--verbose'], {
    'run.ndjson': run.join(''),
  })
  t.is(code, 1)
  t.regex(stdout, /: the cluster is stuck: leader s2 hears from no quorum, but is not replaced\n/)
  t.regex(stdout, /From line 3, only s1 is down and no link is cut\.\n/)
  const [, line = ''] =
    /From line (\d+), every server is up and the links s2->s1, s1->s2, and s3->s2 are cut\./.exec(
      stdout,
    ) ?? []
  // Each phase with a leader begins with a command.
  t.regex(stdout, new RegExp(`\\n +${line} .* ClientRequest final-1-2`))
})
