/**
 * Builds XML, HTML, and SVG. Plain strings are always escaped, so content from a trace cannot
 * inject markup.
 */
import { sanitizeLine } from './Sanitize.ts'

export interface Markup {
  readonly markup: string
}

export type Attributes = Readonly<Record<string, string | number | boolean | undefined>>

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&apos;',
}

/** Escapes markup characters, as well as the control characters that XML 1.0 does not allow. */
const escape = (text: string): string =>
  sanitizeLine(text).replace(/[&<>"']/g, (character) => ENTITIES[character] ?? character)

/** Escapes each line and joins the lines with newlines, for elements such as `<pre>`. */
export const textOf = (lines: readonly string[]): Markup => ({
  markup: lines.map(escape).join('\n'),
})

/** The HTML void elements that the reports use. Void elements have no closing tag. */
const VOID_ELEMENTS: ReadonlySet<string> = new Set(['meta', 'input'])

const attribute = (name: string, value: Attributes[string]): string => {
  if (value === undefined || value === false) return ''
  return value === true ? ` ${name}=""` : ` ${name}="${escape(String(value))}"`
}

/**
 * Builds an element, escaping attribute values and string children. Attributes that are undefined
 * or false are omitted.
 */
export const element = (
  name: string,
  attributes: Attributes = {},
  ...children: readonly (string | Markup)[]
): Markup => {
  const written = Object.entries(attributes).map(([key, value]) => attribute(key, value))
  const open = `<${name}${written.join('')}>`
  if (VOID_ELEMENTS.has(name)) return { markup: open }
  const inner = children.map((child) => (typeof child === 'string' ? escape(child) : child.markup))
  return { markup: `${open}${inner.join('')}</${name}>` }
}
