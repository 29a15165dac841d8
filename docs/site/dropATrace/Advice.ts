/** Replaces advice about the command line's options with something that a user of the page can do. */
import type { Remedy } from '../worker/check.ts'

/** A button that checks the same files again, with one more option. */
export interface AdviceButton {
  readonly label: string
  readonly remedy: Remedy
}

const REWORDINGS = [
  ['Add --verbose for details.', 'The full report below has the details.'],
  ['(--verbose says why)', '(the full report says why)'],
  ['(--verbose lists them)', '(the full report lists them)'],
  ['pass it as an argument', 'drop it by itself'],
  [
    'name the trace files, or the directories that contain them',
    'to check files with other names, drop the files themselves',
  ],
  [
    'copy it again, or if a crash cut it short, check the output of gzip -dc',
    'a browser cannot read concatenated or damaged gzip files, so drop the output of gzip -dc',
  ],
  ['Run without --safety-only', 'Drop the files again'],
] as const

/**
 * Matches the advice to use an option. Such advice is on a line that starts with "Next:", or else ends
 * a problem's message. A server's name elsewhere in a report must not become a button.
 */
const OPTION_ADVICE =
  /((?<=^Next: .*)(?:pass --(?:accept|waive) [\w.,-]*\w|pass --safety-only to check the safety rules alone|raise --(?:per-line|states))|pass --separate-runs(?= if each file is a separate run$))/

const buttonFor = (advice: string): AdviceButton => {
  const [, flag, list = ''] = advice.split(' ')
  if (flag === '--accept' || flag === '--waive') {
    const option = flag === '--accept' ? 'accept' : 'waive'
    const names = list.split(',')
    return { label: `${option} ${names.join(', ')}`, remedy: { option, names } }
  }
  if (flag === '--safety-only')
    return { label: 'check the safety rules alone', remedy: { option: 'safetyOnly' } }
  if (flag === '--separate-runs')
    return { label: 'check the files separately', remedy: { option: 'separateRuns' } }
  const option = flag === '--states' ? 'states' : 'perLine'
  return { label: 'raise the limit tenfold', remedy: { option } }
}

/** Splits a line of a report into text and buttons. */
export const withButtons = (line: string): readonly (string | AdviceButton)[] =>
  REWORDINGS.reduce((text, [from, to]) => text.replace(from, to), line)
    .split(OPTION_ADVICE)
    .map((part, k) => (k % 2 === 0 ? part : buttonFor(part)))
