/** Colors, styles and SVG shapes shared by the diagrams. */
import type { Term } from '../../src/raft/Scalars.ts'

/**
 * Paul Tol's colorblind-safe "light" palette. It is designed for dark labels, so it works on both
 * light and dark pages. Each term is also labeled with its number, so no diagram relies on color
 * alone.
 */
const TERM_COLORS = ['77aadd', 'ee8866', 'eedd88', '44bb99', 'ffaabb', '99ddff', 'bbcc33', 'dddddd']

const termClass = (term: Term): string => `t${((term - 1) % TERM_COLORS.length) + 1}`

/** A diagram of about this width, in pixels, stays legible on a phone. */
export const PHONE_WIDTH = 380

/** The factor by which a diagram is enlarged on a screen that is wide enough. */
const ZOOM = 1.2

const STYLE = `
    text { font: 12px system-ui, sans-serif; fill: #1f2328 }
    .paper { fill: #ffffff }
    .halo { paint-order: stroke; stroke: #ffffff; stroke-width: 4px; stroke-linejoin: round }
    .server { font-weight: 600; font-size: 14px }
    .note { font-weight: 600 }
    .label { fill: #57606a }
    .step { fill: #f3f5f7; stroke: #8c959f; stroke-width: 0.6 }
    .faint { opacity: 0.35 }
    .lane { stroke: #8c959f }
    .down { stroke-dasharray: 2 5 }
    .event { fill: #0969da }
    .arrow { stroke: #0969da; stroke-width: 1.3; fill: none }
    .lost { stroke: #cf222e; stroke-width: 1.3; stroke-dasharray: 4 3 }
    .cross { fill: #cf222e; font-weight: 700; font-size: 15px }
    .box { stroke: #1f2328; stroke-width: 0.8 }
    .membership { stroke-width: 2.4 }
    .entry { fill: #1f2328; font-size: 11px; text-anchor: middle }
    .gone { opacity: 0.45 }
    .leads { fill: none; stroke: #1f2328; stroke-width: 1.6 }
    ${TERM_COLORS.map((color, k) => `.t${k + 1} { fill: #${color} }`).join(' ')}
    @media (prefers-color-scheme: dark) {
      text { fill: #e6edf3 } .paper { fill: #0d1117 } .halo { stroke: #0d1117 }
      .step { fill: #21262d } .label { fill: #b1bac4 } .lane { stroke: #6e7681 } .event { fill: #58a6ff }
      .arrow { stroke: #58a6ff } .lost { stroke: #ff7b72 } .cross { fill: #ff7b72 }
      .gone { opacity: 0.6 } .entry { fill: #1f2328 } .leads { stroke: #e6edf3 }
    }
  `

export const escapeXml = (text: string): string =>
  text.replace(/&/g, '&amp;').replace(/</g, '&lt;').replace(/>/g, '&gt;')

export type Anchor = 'start' | 'middle' | 'end'

export const textAt = (
  x: number,
  y: number,
  text: string,
  kind: string,
  anchor: Anchor = 'start',
): string =>
  `<text class="${kind}" text-anchor="${anchor}" x="${x}" y="${y}">${escapeXml(text)}</text>`

/** The estimated width of a character in each text style, in pixels. */
const CHAR_WIDTH = { note: 7.3, label: 6.5 } as const

export const widthOf = (text: string, kind: keyof typeof CHAR_WIDTH): number =>
  Math.ceil(text.length * CHAR_WIDTH[kind])

/** A log entry in a diagram. */
export interface DiagramEntry {
  readonly term: Term
  /** True for a configuration entry. */
  readonly membership: boolean
}

/** Returns the SVG for a row of log entries labeled by term, with its top left corner at (x, y). */
export const boxesAt = (
  x: number,
  y: number,
  size: number,
  boxes: readonly DiagramEntry[],
): string =>
  boxes
    .map(({ term, membership }, k) => {
      const kind = `box ${termClass(term)}${membership ? ' membership' : ''}`
      const left = x + k * size
      return `<rect class="${kind}" x="${left}" y="${y}" width="${size}" height="${size}"/>${textAt(left + size / 2, y + size / 2 + 4, String(term), 'entry', 'middle')}`
    })
    .join('')

export const barAt = (x: number, y: number, width: number, height: number, term: Term): string =>
  `<rect class="${termClass(term)}" x="${x}" y="${y}" width="${width}" height="${height}"/>`

interface Size {
  readonly width: number
  readonly height: number
}

/** Returns a complete SVG document that contains `parts`. */
export const svgOf = (title: string, { width, height }: Size, parts: readonly string[]): string => {
  return `${[
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${Math.round(width * ZOOM)}" role="img">`,
    `  <title>${escapeXml(title)}</title>`,
    `  <style>${STYLE}</style>`,
    `  <rect class="paper" width="${width}" height="${height}"/>`,
    ...parts.map((part) => `  ${part}`),
    '</svg>',
  ].join('\n')}\n`
}
