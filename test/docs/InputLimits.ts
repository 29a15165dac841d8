/** Reads the limits that docs/reference/input-limits.md states. */
import { readFileSync } from 'node:fs'

const page = readFileSync('docs/reference/input-limits.md', 'utf8').replace(/(?<=\d),/g, '')

const rowsOf = (text: string) =>
  [...text.matchAll(/\| ([^|]+) \| (\d+) \|$/gm)].map(([, quantity, maximum]) => [
    quantity,
    Number(maximum),
  ])

const [traces = '', models = ''] = page.split('| TLA+ module or model')

export const TRACE_LIMITS = rowsOf(traces)
export const MODEL_LIMITS = rowsOf(models)
export const STATED_SET_SIZE = Number(/a set of more than (\d+) elements/.exec(page)?.[1])
