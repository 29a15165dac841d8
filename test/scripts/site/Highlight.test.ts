import { readFileSync, readdirSync } from 'node:fs'
import test from 'ava'
import { highlightDiff, highlightTla } from '../../../scripts/site/Highlight.ts'

/** Returns the visible text of an HTML fragment. */
const textOf = (html: string): string =>
  html
    .replace(/<[^>]*>/g, '')
    .replace(/&lt;/g, '<')
    .replace(/&gt;/g, '>')
    .replace(/&quot;/g, '"')
    .replace(/&amp;/g, '&')

const symbolsOf = (html: string): readonly string[] =>
  [...html.matchAll(/<span class="tla-symbol"[^>]*>(.*?)<\/span>/g)].map(([, sign = '']) =>
    textOf(sign),
  )

test('the highlighter matches the longest symbol and does not match prefixes of identifiers', (t) => {
  const html = highlightTla("x' = [x EXCEPT ![i] = @] /\\ INDEX <= <<1>> /\\ y \\in \\int")
  t.deepEqual(symbolsOf(html), [
    "'",
    'EXCEPT',
    '!',
    '@',
    '/\\',
    '<=',
    '<<',
    '>>',
    '/\\',
    '\\in',
    '\\',
  ])
})

test('only the first symbol in a TLA+ block is a Tab stop', (t) => {
  const html = highlightTla('A == B \\/ C')
  t.is(html.match(/tabindex="0"/g)?.length, 1)
  t.regex(html, /tabindex="0" data-meaning="is defined as"/)
})

test('symbols inside TLA+ comments and strings get no tooltip', (t) => {
  t.deepEqual(symbolsOf(highlightTla('"a /\\ b" \\* c /\\ d\n(* e \\/ f *)')), [])
})

test('highlighting preserves the text of every specification module', (t) => {
  for (const file of readdirSync('spec').filter((name) => name.endsWith('.tla'))) {
    const text = readFileSync(`spec/${file}`, 'utf8')
    t.is(textOf(highlightTla(text)), text)
  }
})

test('a highlighted TLA+ diff marks changed lines and keeps the symbol tooltips', (t) => {
  const html = highlightDiff(' A ==\n-  x - 1\n+  x /\\ y')
  t.is(textOf(html), 'A ==\n  x - 1\n  x /\\ y')
  t.regex(html, /<span class="diff remove"> {2}x - 1<\/span>\n<span class="diff add"> {2}x /)
  t.deepEqual(symbolsOf(html), ['==', '/\\'])
})
