/** The traces and measurements that the tests of the trace checker page and of the HTML report share. */
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'

export const FAILING = 'traces/examples/old-term-committed.ndjson'
export const STUCK = 'traces/progress/no-flush-stuck.ndjson'

/** Runs the command line, and returns its standard output. */
export const cli = (...args) =>
  spawnSync(process.execPath, ['build/src/cli/bin.js', ...args], {
    encoding: 'utf8',
    maxBuffer: 1 << 28,
  }).stdout

/** Returns a trace that passes. */
export const simulated = (steps, servers = 3) =>
  cli('simulate', '--steps', String(steps), '--servers', String(servers))

/** Functions that name the servers 1 to 3, each with the labels of those servers. */
export const LONG_NAMES = [
  [(n) => `192.168.10.1${n}:7000`, ['10.11', '10.12', '10.13']],
  [(n) => `raft-${n}.raft.default.svc.cluster.local:2380`, ['raft-1', 'raft-2', 'raft-3']],
]

export const renamed = (file, name) =>
  readFileSync(file, 'utf8').replace(/"s(\d)"/g, (_, n) => `"${name(n)}"`)

/** Returns true if all of an element's text is on the screen, and is neither clipped nor covered. */
export const isInView = (locator) =>
  locator.evaluate((node) => {
    const { document } = globalThis
    const range = document.createRange()
    range.selectNodeContents(node)
    const shows = (x, y) => node.contains(document.elementFromPoint(x, y))
    const boxes = [...range.getClientRects()].filter(({ width }) => width > 4)
    return (
      boxes.length > 0 &&
      boxes.every(({ left, right, top, height }) =>
        [left + 2, right - 2].every((x) => shows(x, top + height / 2)),
      )
    )
  })

/** Returns the text of each visible element that is drawn in red, or else its tag. */
export const redTexts = (locator) =>
  locator.evaluate((root) => {
    const isRed = (color) => {
      const [red, green, blue] = color.match(/[\d.]+/g)?.map(Number) ?? []
      return red > 150 && green < 60 && blue < 60
    }
    return [...root.querySelectorAll('*')]
      .filter((node) => {
        const { color, stroke } = globalThis.getComputedStyle(node)
        return node.childElementCount === 0 && node.checkVisibility() && [color, stroke].some(isRed)
      })
      .map((node) => node.textContent || node.tagName)
  })
