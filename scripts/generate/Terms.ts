/** Draws the terms of a scenario on a timeline, in the style of the paper's Figure 5. */
import type { Term } from '../../src/raft/Server.ts'
import type { ScenarioResult } from '../../src/sim/Scenario.ts'
import { barAt, svgOf, textAt } from './Svg.ts'

const STEP = 13
const LEFT = 12
const TOP = 44
const HEIGHT = 30

interface TermSpan {
  readonly term: Term
  /**
   * The index of the trace line at which the term's first election timeout occurs. `electedAt` and
   * `to` are the indexes at which its leader is elected and at which it ends.
   */
  readonly from: number
  readonly electedAt: number | undefined
  readonly to: number
  readonly leader: string | undefined
}

const termSpans = ({ lines }: ScenarioResult): readonly TermSpan[] => {
  const elections = lines.flatMap(({ action, actions = [], state }, at) => {
    const begins = action === 'Timeout' || actions.includes('Timeout')
    return begins && state?.currentTerm !== undefined ? [{ term: state.currentTerm, at }] : []
  })
  const termStarts = elections.filter(({ term }, k) => elections[k - 1]?.term !== term)
  return termStarts.map(({ term, at }, k) => {
    const to = termStarts[k + 1]?.at ?? lines.length
    const elected = lines.findIndex(({ state }, n) => n >= at && n < to && state?.role === 'Leader')
    const found = elected < 0 ? undefined : elected
    return { term, from: at, electedAt: found, to, leader: lines[found ?? -1]?.server }
  })
}

const drawTerm = ({ term, from, electedAt, to, leader }: TermSpan): string => {
  const x = (at: number): number => LEFT + at * STEP
  const end = x(to) - 4
  const elected = electedAt === undefined ? end : x(electedAt)
  const middle = (x(from) + end) / 2
  return [
    textAt(middle, TOP - 10, `term ${term}`, 'note', 'middle'),
    `<g class="gone">${barAt(x(from), TOP, elected - x(from), HEIGHT, term)}</g>`,
    barAt(elected, TOP, end - elected, HEIGHT, term),
    textAt((x(from) + elected) / 2, TOP + HEIGHT + 16, 'election', 'label', 'middle'),
    leader === undefined
      ? textAt(middle, TOP + 19, 'no leader', 'label', 'middle')
      : textAt((elected + end) / 2, TOP + 19, `leader ${leader}`, 'entry'),
  ].join('\n  ')
}

/** Returns an SVG timeline that shows the election and the leader of each term. */
export const drawTerms = (result: ScenarioResult, title: string): string => {
  const spans = termSpans(result)
  const right = LEFT + result.lines.length * STEP + 12
  return svgOf(title, { left: 0, right, height: TOP + HEIGHT + 30 }, spans.map(drawTerm))
}
