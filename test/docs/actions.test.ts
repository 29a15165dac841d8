/** Checks the block that the lessons show for each action. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { openLink } from '../../docs/site/playground/Link.ts'
import { actionsBetween } from '../../docs/site/playground/AttemptedAction.ts'
import { displayedPassageOf, momentIndexOf } from '../../docs/site/playground/Player.ts'
import { COLUMNS, pairsIn } from '../../scripts/pages/Pair.ts'
import { hrefOf } from '../../scripts/site/Links.ts'
import { actionBlocks } from '../../scripts/site/SideBySide.ts'
import { hasRule } from '../../src/mapping/Correspondence.ts'
import { runRule } from '../../src/raft/Actions.ts'
import type { RunMoment } from '../../src/sim/scenario/Run.ts'
import { boundNames } from '../../src/mapping/Correspondence.ts'
import { LESSONS } from './Sections.ts'

const lessons = [...new Set(Object.values(LESSONS))].map((page) => readFileSync(page, 'utf8'))
const blocks = lessons.flatMap(actionBlocks)

test('every action has exactly one block', (t) => {
  const countOf = (name: string): number => blocks.filter(({ action }) => action === name).length
  t.deepEqual(
    boundNames.filter((name) => countOf(name) !== 1),
    [],
    'see scripts/pages/Pair.ts',
  )
  t.is(blocks.length, boundNames.length)
})

/** Returns the actions of a step, found from its states rather than the trace that links use. */
const actionsTaken = (before: RunMoment, after: RunMoment): readonly string[] =>
  actionsBetween(before, after).flatMap(({ action, cluster }) => {
    if (!hasRule(action)) return [action.action]
    const server = cluster.servers['m' in action ? action.m.dest : action.i]
    return server && runRule(before.cluster.constants, server, action)._tag === 'Some'
      ? [action.action]
      : []
  })

const loadScenario = (name: string) =>
  Promise.resolve(readFileSync(`traces/scenarios/${name}.scenario`, 'utf8'))

for (const { action, text } of blocks)
  test(`the block for ${action} cites its rule and links to a step that takes it`, async (t) => {
    t.regex(text, /^> \*\*[^*]*§\d[^*]*\*\* \w/)
    const [, link = ''] = /in a run\]\((.*?)\)/.exec(text) ?? []
    const [, fragment = ''] = hrefOf(undefined, 'learn/terms.md', link)?.split('#') ?? []
    const opened = await openLink(fragment, loadScenario)
    if (opened._tag === 'Left') throw new Error(`${link} opens no run: ${opened.left}`)
    const { player } = opened.right
    const step = Number(/@(\d+)/.exec(fragment)?.[1])
    const [before, after] = player.run.slice(step - 1)
    if (before === undefined || after === undefined) throw new Error(`${link} opens no step`)
    t.like(opened.right, { action, warning: null })
    t.is(momentIndexOf(player), step)
    t.is(displayedPassageOf(player)?.prose, after.prose)
    t.not(after.prose, '', 'the step needs a comment in its scenario')
    t.true(actionsTaken(before, after).includes(action))
    const enabled = Object.entries(after.cluster.constants.options).filter(([, isOn]) => isOn)
    t.deepEqual(enabled.map(([name]) => name).toSorted(), pairsIn(text)[0]?.options.toSorted())
  })

test('only pair blocks put excerpts side by side, and no excerpt tests an option', (t) => {
  for (const lesson of lessons) {
    t.notRegex(lesson, /<!-- \/(region|pair) -->\s*<!-- (region|pair)/)
    for (const code of lesson.match(/^```(diff )?(ts|tla)\n[^]*?^```$/gm) ?? [])
      t.notRegex(code, /\boptions\.|\\in Options/)
  }
})

test('the code in every pair block fits its column', (t) => {
  const pairs = lessons.join('').match(/^<!-- pair[^]*?^<!-- \/pair/gm) ?? []
  const lines = [...pairs.join('\n').matchAll(/^```(diff)?.*\n([^]*?)^```$/gm)].flatMap(
    ([, diff, code = '']) => code.split('\n').map((line) => line.slice(diff === undefined ? 0 : 1)),
  )
  t.true(lines.length > 0)
  t.deepEqual(
    lines.filter((line) => line.length > COLUMNS),
    [],
  )
})
