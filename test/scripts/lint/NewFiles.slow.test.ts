/** Runs the real linters on small projects. Installing them takes minutes, so most run only nightly. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import type { Language } from '../../../scripts/lint/Commands.ts'
import { checkLanguage, LANGUAGES, selectFiles } from '../../../scripts/lint/NewFiles.ts'
import { scratchDirectory } from '../../node/Helpers.ts'

type Files = Readonly<Record<string, string>>

const project = (t: ExecutionContext, files: Files): string => {
  const root = scratchDirectory(t)
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, file)), { recursive: true })
    writeFileSync(join(root, file), text)
  }
  return root
}

interface Sample {
  readonly file: string
  readonly correct: string
  /** The rest of the project, including an exempt file that every tool would object to. */
  readonly others?: Files
  /** The replacements that each introduce a mistake, and the expected part of the output. */
  readonly mistakes: readonly (readonly [from: string, to: string, expected: RegExp])[]
}

const GO = {
  file: 'new.go',
  correct: 'package main\n\nimport "fmt"\n\nfunc main() { fmt.Printf("%d", old()) }\n',
  mistakes: [
    ['%d', '%s', /wrong type int/],
    ['func main', 'func unused() {}\n\nfunc main', /U1000/],
    ['main()', 'main( )', /gofmt/],
    ['old()', 'old(1)', /too many arguments/],
  ],
} as const
const OLD_GO = 'package main\nfunc old() int { x := 1; x = x; return x }'

const RUST_MISTAKES = [
  ['n + 1', 'return n + 1;', /unneeded `return`/],
  ['n + 1', 'n+1', /not formatted/],
  ['n + 1', '"one"', /mismatched types/],
] as const
const RUST = { correct: 'pub fn next(n: u8) -> u8 {\n    n + 1\n}\n', mistakes: RUST_MISTAKES }
const CRATE = {
  'Cargo.toml': '[package]\nname = "sample"\nedition = "2024"\n',
  'src/lib.rs': 'pub mod new; pub fn old(n: u8) -> bool { return n == n; }',
}

const SAMPLES: Readonly<Record<string, Sample>> = {
  JavaScript: {
    file: 'new.mjs',
    correct: "import { old } from './old.mjs'\n\nconsole.log(old(1), Math.abs(1))\n",
    others: { 'old.mjs': 'export const old = (x) => { debugger; return x }' },
    mistakes: [
      ['console', 'debugger\nconsole', /no-debugger/],
      ['abs(1)', "abs('one')", /TS2345/],
    ],
  },
  'JavaScript in a test': {
    file: 'test/new.mjs',
    correct: 'export const untyped = (x) => x\n',
    mistakes: [['=> x', '=> x + y', /no-undef/]],
  },
  C: {
    file: 'new.c',
    correct:
      '#include "old.h"\n#include <stdio.h>\n\nint main(void) { return printf("%d", old()); }\n',
    others: { 'old.h': 'static inline int old(void){int unused;return 1;}' },
    mistakes: [
      ['%d', '%s', /clang-diagnostic-format/],
      ['(void)', '( void )', /clang-format-violations/],
      ['old()', 'old(1)', /too many arguments/],
    ],
  },
  'Go in a module': { ...GO, others: { 'go.mod': 'module sample\ngo 1.27\n', 'old.go': OLD_GO } },
  'Go outside a module': { ...GO, others: { 'old.go': OLD_GO } },
  Java: {
    file: 'New.java',
    correct: 'class New {\n    boolean isOne = Old.name.equals("one");\n}\n',
    others: { 'Old.java': 'import java.util.*; class Old { static String name; }' },
    mistakes: [
      ['.equals("one")', ' == "one"', /StringLiteralEquality/],
      ['New {', 'New{', /googlejavaformat/],
      ['boolean', 'int', /incompatible types/],
    ],
  },
  Python: {
    file: 'new.py',
    correct: 'from old import old\n\n\ndef one() -> int:\n    old(1)\n    return 1\n',
    others: { 'old.py': 'import os\ndef old(x): return y\n' },
    mistakes: [
      ['from', 'import os\n\nfrom', /F401/],
      ['old(1)', 'old( 1 )', /ruff format/],
      [' -> int', '', /no-untyped-def/],
    ],
  },
  'Rust in a crate': { ...RUST, file: 'src/new.rs', others: CRATE },
  'Rust that its crate omits': { ...RUST, file: 'new.rs', others: { ...CRATE, 'src/lib.rs': '' } },
  'Rust outside a crate': { ...RUST, file: 'new.rs' },
  shell: {
    file: 'new',
    correct: '#!/bin/sh\necho "$1"\n',
    others: { 'old.sh': '  echo $1' },
    mistakes: [
      ['"$1"', '$1', /SC2086/],
      ['echo', '  echo', /shfmt/],
    ],
  },
}

const checkAll = (root: string, languages = LANGUAGES): string => {
  const { newFiles } = selectFiles(root)
  return languages.flatMap((language) => checkLanguage(language, newFiles)).join('\n')
}

for (const [name, { file, correct, others = {}, mistakes }] of Object.entries(SAMPLES)) {
  if (process.env['NIGHTLY'] !== '1' && !name.startsWith('JavaScript')) continue
  test.serial(
    `${name}: a new file fails for each mistake, and its exempt neighbor does not`,
    (t) => {
      const exempt = { ...others, '.lintexempt': Object.keys(others).join('\n') }
      const check = (text: string) => checkAll(project(t, { ...exempt, [file]: text }))
      t.is(check(correct), '')
      for (const [from, to, expected] of mistakes)
        t.regex(check(correct.replace(from, to)), expected)
    },
  )
}

const failing: Language = {
  name: 'text',
  includes: (file) => file.endsWith('.txt'),
  check: (files) => {
    throw new Error(`no tool for ${files.length}`)
  },
}

test('no tool runs for exempt files, and a list names files in its own directory', (t) => {
  const files = { 'a/old.txt': 'text', 'a/.lintexempt': '# A comment\nold.txt\n' }
  t.is(checkAll(project(t, files), [failing]), '')
  t.is(checkAll(project(t, { ...files, 'old.txt': 'text' }), [failing]), 'no tool for 1')
})

test('an exemption cannot outlive its file', (t) => {
  const root = project(t, { '.lintexempt': 'gone.py\nold.py\n', 'old.py': '' })
  t.deepEqual(selectFiles(root).staleExemptions, [
    'gone.py does not exist; update its line in .lintexempt',
  ])
})
