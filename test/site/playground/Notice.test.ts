import test from 'ava'
import { bugNoticeOf, commandNoticeOf } from '../../../docs/site/playground/Notice.ts'
import { momentIndexOf, type Player } from '../../../docs/site/playground/Player.ts'
import { healthyCluster } from '../../../docs/site/playground/Tour.ts'
import { lastOf } from '../../../src/sim/scenario/Run.ts'
import { strikableRules } from '../../../src/sim/scenario/StrikableRule.ts'
import { after, open } from './playerFor.ts'

const noticeAfter = (before: Player, command: string) =>
  commandNoticeOf(before, after(before, command), '#before')

test('a step that is not in the counterexample says that the bug is off, and leads back', async (t) => {
  const { player } = await open('#step+7;break/VotesTwice;end')
  t.is(bugNoticeOf(player.run), null)
  const { run } = after(player, 'deliver first s2 s1')
  t.regex(lastOf(run).narration.join(), /vote denied/)
  const notice = bugNoticeOf(run)
  t.is(notice?.title, 'The bug is off,')
  t.deepEqual(noticeAfter(player, 'deliver first s2 s1'), notice)
  const { player: back } = await open(notice?.offer?.fragment ?? '')
  t.deepEqual([momentIndexOf(back), lastOf(back.run).violated], [7, ['Election Safety']])
})

test('disabling a rule leads to a run that violates safety without that rule', async (t) => {
  const { player } = await open('#Commitment/Figure8d@72')
  for (const rule of Object.keys(strikableRules)) {
    const notice = noticeAfter(player, `strike ${rule}`)
    t.regex(notice?.detail ?? '', /replaced the rest of the scenario/)
    const { cluster, violated } = lastOf((await open(notice?.offer?.fragment ?? '')).player.run)
    t.is<unknown, string>(cluster.disabledRule, rule)
    t.true(violated.length > 0, rule)
  }
  t.regex(noticeAfter(healthyCluster(), 'strike UpToDate')?.detail ?? '', /^Try to violate/)
})

test('any other action has a notice only if it replaces the steps of a scenario', async (t) => {
  const { player } = await open('#Commitment/Figure8d@72')
  t.is(noticeAfter(player, 'crash s3')?.offer?.fragment, '#before')
  t.is(noticeAfter(healthyCluster(), 'crash s3'), null)
})
