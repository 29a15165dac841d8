/** Keeps the report of a failed comparison within one screen. */
import { abbreviate, plural } from './Format.ts'

export const SCREEN_WIDTH = 120

/** The lines for a failure. On a screen of 60, they leave room for the results and the summary. */
export const FAILURE_HEIGHT = 32

/** Shortens lines to the screen's width, and replaces those beyond `height` with their number. */
export const fitToScreen = (
  text: readonly string[],
  height = FAILURE_HEIGHT,
): readonly string[] => {
  const lines = text
    .flatMap((line) => line.split('\n'))
    .map((line) => abbreviate(line, SCREEN_WIDTH))
  if (lines.length <= height) return lines
  const shown = lines.slice(0, height - 1)
  return [...shown, `(--verbose shows ${plural(lines.length - shown.length, 'more line')})`]
}

/** Fits several reports on one screen, and gives each nonempty report an equal share of it. */
export const shareScreen = (reports: readonly (readonly string[])[]): readonly string[] => {
  const shown = reports.filter((lines) => lines.length > 0)
  return shown.flatMap((lines) => fitToScreen(lines, Math.floor(FAILURE_HEIGHT / shown.length)))
}
