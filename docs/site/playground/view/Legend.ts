/** Explains how log entries and election timers are drawn. */
import { h, type VNode } from 'vue'
import { isPossible } from '../../../../src/mapping/Correspondence.ts'
import type { Options } from '../../../../src/raft/Constants.ts'
import type { EntryStatus } from '../Display.ts'
import { timerRing } from './Cluster.ts'

const item = (
  status: EntryStatus | 'snapshot',
  meaning: string,
  ...content: readonly VNode[]
): VNode =>
  h('li', [
    h('i', { class: ['swatch', status, { term1: status !== 'snapshot' }], 'aria-hidden': 'true' }, [
      ...content,
    ]),
    meaning,
  ])

/**
 * Renders the legend. A view of a trace has no global view: it knows each server's commitIndex, but
 * neither what is committed nor the timers.
 */
export const legend = ({
  hasGlobalView,
  hasViolation = false,
  options,
}: {
  readonly hasGlobalView: boolean
  readonly hasViolation?: boolean
  readonly options?: Options
}): VNode =>
  h('ul', { class: 'legend', 'aria-label': 'Legend' }, [
    item('pending', 'the small number and the color show the term', h('small', 1), h('b', 'x')),
    item('pending', 'not known to be committed'),
    hasGlobalView && item('committedElsewhere', 'committed, unknown to the server'),
    item('committed', 'the server knows it is committed'),
    hasViolation && item('conflicting', 'y is where x was committed', h('s', 'x'), h('b', 'y')),
    hasGlobalView &&
      h('li', [
        h('i', { class: 'timer term1' }, timerRing(0.7)),
        'time left on the election timer',
      ]),
    options?.Compaction === true &&
      item('snapshot', 'a snapshot of the entries at these indexes', h('span', '1–2')),
    options?.JointConsensus === true &&
      item('pending', 'a configuration of both old and new voters', h('b', 'joint')),
    options?.JointConsensus === true &&
      h('li', 'config: votes in the old set, the new set, both, or neither (–)'),
    options !== undefined &&
      isPossible('AddLearner', options) &&
      item('pending', 'a learner in a configuration', h('b', '(s4)')),
  ])
