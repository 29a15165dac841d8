/** Draws the terms of a scenario as bars, in the style of the paper's Figure 5. */
import type { Term } from '../../src/raft/Scalars.ts'
import type { ScenarioResult } from '../../src/sim/scenario/Scenario.ts'
import { barAt, svgOf, textAt } from './Svg.ts'

const STEP = 22
/** An election is at least wide enough for its label. */
const MIN_ELECTION = 60
const LEFT = 60
const TOP = 12
const HEIGHT = 26
const ROW = 32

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

/** Draws a term as a bar in the given row. The election is the faint part of the bar. */
const drawTerm = ({ term, from, electedAt, to, leader }: TermSpan, row: number): string => {
  const y = TOP + row * ROW
  const elected = LEFT + Math.max(MIN_ELECTION, ((electedAt ?? to) - from) * STEP)
  const end = LEFT + (to - from) * STEP
  return [
    textAt(LEFT - 8, y + 17, `term ${term}`, 'note', 'end'),
    `<g class="faint">${barAt(LEFT, y, elected - LEFT, HEIGHT, term)}</g>`,
    textAt((LEFT + elected) / 2, y + 17, 'election', 'plain', 'middle'),
    ...(leader === undefined
      ? [textAt(end + 8, y + 17, 'no leader', 'label')]
      : [
          barAt(elected, y, end - elected, HEIGHT, term),
          textAt((elected + end) / 2, y + 17, `leader ${leader}`, 'entry'),
        ]),
  ].join('\n  ')
}

/** Returns an SVG that shows the election and the leader of each term, one term per row. */
export const drawTerms = (result: ScenarioResult, title: string): string => {
  const spans = termSpans(result)
  const width = LEFT + Math.max(...spans.map(({ from, to }) => to - from)) * STEP + 12
  return svgOf(title, { width, height: TOP + spans.length * ROW + 6 }, spans.map(drawTerm))
}
