/** The HTML report's style sheet, with light and dark themes and wide and narrow layouts. */
import type { Markup } from '../Markup.ts'
import { ROW } from './Chart.ts'

const COLORS = `
:root {
  color-scheme: light dark;
  --background: #fff; --text: #1f2328; --muted: #59636e; --border: #d1d9e0; --raised: #f6f8fa;
  --accent: #0969da; --success: #1a7f37; --warning: #9a6700; --error: #cf222e; --error-background: #ffebe9; --changed: #fff8c5; --selected: #ddf4ff;
  --t0: #d8dee4; --t1: #b6e3ff; --t2: #ffd8b5; --t3: #aceebb; --t4: #ecd8ff; --t5: #ffd3eb; --t6: #f5e08c; --t7: #a9e5e0;
}
@media (prefers-color-scheme: dark) {
  :root {
    --background: #0d1117; --text: #e6edf3; --muted: #9198a1; --border: #3d444d; --raised: #151b23;
    --accent: #58a6ff; --success: #3fb950; --warning: #d29922; --error: #ff7b72; --error-background: #3c1618; --changed: #3b2e0a; --selected: #14304f;
    --t0: #3d444d; --t1: #0c4a80; --t2: #7a3d10; --t3: #14602c; --t4: #55348c; --t5: #7d2457; --t6: #6b5310; --t7: #0f5f5c;
  }
}`

const LAYOUT = `
* { box-sizing: border-box }
body { margin: 0; background: var(--background); color: var(--text); font: 14px/1.45 system-ui, sans-serif }
/* Only the steps scroll, so that the verdict stays in view. */
@media screen { body { display: flex; flex-direction: column; width: 59vw; height: 100dvh } }
header, footer { padding: 10px 20px; overflow-wrap: anywhere }
header { flex: none; max-height: 50dvh; overflow: auto; border-left: 6px solid var(--severity); border-bottom: 1px solid var(--border) }
.failed, .unusable { --severity: var(--error) }
.inconclusive, .warning { --severity: var(--warning) }
header.passed { --severity: var(--success) }
.verdict.passed, h3.passed { --severity: var(--text) }
h1 { font-size: 18px; line-height: 1.3; margin: 0 0 2px }
header > p, footer p { margin: 0 }
footer p { color: var(--muted); font-size: 12px }
.counts { font-weight: 700 }
.verdict { color: var(--severity); font-weight: 600 }
p.verdict.passed { color: var(--muted); font-weight: 400 }
h2 { font-size: 16px; margin: 0 0 10px; overflow-wrap: anywhere }
h3 { font-size: 13px; margin: 16px 0 4px; color: var(--muted) }
code, pre, td, .change, .number { font-family: ui-monospace, SFMono-Regular, Menlo, Consolas, monospace; font-size: 12px }
pre { white-space: pre-wrap; overflow-wrap: anywhere; margin: 0 }
table { border-collapse: collapse }
th { text-align: left; font-weight: 600; vertical-align: top }
th, td { padding: 2px 10px 2px 0 }
td { overflow-wrap: anywhere }
.servers td, .servers th { white-space: nowrap }
.servers tr > :nth-child(n + 5) { padding-right: 3px; text-align: center; font-size: 12px }
summary { cursor: pointer; color: var(--muted); margin-top: 6px }
main { position: relative; flex: 1; min-height: 0; overflow: auto; scroll-padding: ${2 * ROW}px 0 ${ROW}px }`

const rows = (width: number): string => `
.lanes { position: sticky; top: 0; z-index: 1; height: 30px; background: var(--background); border-bottom: 1px solid var(--border) }
.lanes > span { position: absolute; top: 5px; font-weight: 600 }
.lane-name { margin-left: 56px; transform: translateX(-50%); font-size: 13px; white-space: nowrap }
.number { color: var(--muted); text-align: right }
.lanes > .number, label > .number { width: 48px; display: inline-block; flex: none }
.chart { position: absolute; left: 56px; top: 30px; pointer-events: none }
.steps { list-style: none; margin: 0; padding: 0 }
.steps input { position: absolute; opacity: 0; height: ${ROW}px; margin: 0 }
.steps label { display: flex; gap: 8px; align-items: center; height: ${ROW}px; white-space: nowrap; overflow: hidden; cursor: pointer }
.gap { flex: none; width: ${width}px }
.actions { flex: none; max-width: 75%; overflow: hidden; text-overflow: ellipsis; font-weight: 500 }
.received { color: var(--muted) }
label:has(em) .received { overflow: hidden; text-overflow: ellipsis }
.change { display: inline-flex; gap: 4px; align-items: center; background: var(--changed); border-radius: 4px; padding: 0 5px; max-width: 300px; overflow: hidden; text-overflow: ellipsis; flex: none }
label em { flex: 1 0 2ch; color: var(--severity); font-style: normal; font-weight: 600; overflow: hidden; text-overflow: ellipsis }
/* No row follows the last one in the chart, so its finding can take more lines. */
li:last-child > label:has(em) { flex-wrap: wrap; height: auto; row-gap: 0; line-height: ${ROW}px }
li:last-child > label em { flex-basis: 100%; padding: 0 8px 6px 56px; line-height: 1.3; white-space: normal; overflow-wrap: anywhere }
label:hover { background: var(--raised) }
input:checked + label { background: var(--selected) }
input:focus-visible + label { outline: 2px solid var(--accent); outline-offset: -2px }
.lane { stroke: var(--border); stroke-width: 2 }
.down { stroke: var(--background); stroke-width: 3; stroke-dasharray: 4 4 }
.message { stroke: var(--accent); stroke-width: 1.2; fill: none; opacity: .75 }
.lost { stroke: var(--muted) }
.dot { fill: var(--accent) }
.restart { fill: var(--background); stroke: var(--accent); stroke-width: 2 }
.wrong { fill: var(--error); stroke: var(--error); stroke-width: 3 }`

const PANEL = `
.panel { display: none; position: fixed; right: 0; top: 0; bottom: 0; width: 41vw; overflow: auto; padding: 16px 20px; background: var(--raised); border-left: 1px solid var(--border) }
input:checked ~ .panel { display: block }
.panel > :is(.explanation, .marks) { padding-bottom: 12px; border-bottom: 1px solid var(--border); overflow-wrap: anywhere }
.marks h3 { color: var(--severity) }
.condition { background: var(--error-background); border-left: 4px solid var(--error); padding: 6px 12px }
.explanation h3 { color: var(--text) }
:is(.explanation, .marks) p { margin: 4px 0 }
.explanation pre { margin: 4px 0 }
.false { font-size: 17px; font-weight: 700; color: var(--error) }
.value { display: inline-block; margin: 2px 6px 2px 0; padding: 1px 6px; border-radius: 4px; background: var(--background); font-size: 13px }
.place { font-size: 12px; color: var(--muted) }
.changed td, .changed th { background: var(--changed) }
small { display: block; color: var(--muted) }
.acts th { color: var(--accent) }
.log b { display: inline-block; min-width: 18px; padding: 0 3px; margin-right: 2px; text-align: center; border-radius: 3px; font-weight: 500 }
.log .c { box-shadow: inset 0 -3px var(--text) }
.log i { color: var(--muted); font-style: normal; margin-right: 4px }
${Array.from({ length: 8 }, (_, k) => `.t${k} { background: var(--t${k}) }`).join('\n')}
@media (max-width: 900px) {
  body { width: auto; height: 60dvh }
  header { max-height: 36dvh; padding: 6px 10px; font-size: 13px; line-height: 1.3 }
  h1 { font-size: 15px }
  .panel { top: auto; left: 0; width: auto; height: 40dvh; padding: 10px 16px; border-left: 0; border-top: 1px solid var(--border) }
}`

/** The pixels that a row needs for its line number, its server and the longest action name. */
const LABEL_WIDTH = 340

/** Returns CSS rules that hide the sequence diagram if it leaves no room for the action names. */
const narrowRows = (width: number): string => `
@media (max-width: ${Math.min(width + LABEL_WIDTH, 900)}px) {
  .chart, .gap, .lanes { display: none }
  main { scroll-padding-top: 0 }
  .steps label { font-size: 12px; gap: 6px }
}`

/** Returns CSS rules that highlight the selected step and its messages in the sequence diagram. */
const selection = (steps: number): string =>
  Array.from(
    { length: steps },
    (_, k) => `main:has(#step${k}:checked) .of${k} { stroke-width: 3; opacity: 1 }`,
  ).join('\n')

/**
 * Returns the `<style>` element for the HTML report.
 *
 * @param steps the number of steps on the page
 * @param width the width of the sequence diagram in pixels
 */
export const styleFor = (steps: number, width: number): Markup => ({
  markup: `<style>${COLORS}${LAYOUT}${rows(width)}${narrowRows(width)}${PANEL}\n${selection(steps)}\n</style>`,
})

/** The `<style>` element for a page without steps. */
export const TEXT_STYLE: Markup = {
  markup: `<style>${COLORS}${LAYOUT}\nbody { width: auto; height: auto }\n</style>`,
}
