/** Checks conventions across all files. Listing the files takes Git, which the quick tests must not need. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { basename } from 'node:path'
import test from 'ava'
import { projectFiles } from '../scripts/running/projectFiles.ts'
import { isValidLink } from './docs/Markdown.ts'

const textOf = (file: string): string => readFileSync(file, 'utf8')

const modulesOutside = (directory: string): readonly string[] =>
  projectFiles().filter((file) => file.endsWith('.ts') && !file.startsWith(`${directory}/`))

const followsCaseRule = (name: string, text: string): boolean => {
  if (!/^[a-z][a-z\d]*$/i.test(name)) return false
  const namesakeOrMain = new RegExp(`^export (const|(async )?function\\*?) (${name}|main)\\b`, 'm')
  return /^[A-Z](?![A-Z]+$)/.test(name) || namesakeOrMain.test(text) || !/^export /m.test(text)
}

test('a module’s name is in PascalCase, unless it names an exported value or a program', (t) => {
  t.false(followsCaseRule('log', 'export const logOf = 1'))
  t.false(followsCaseRule('LOG', 'export const logOf = 1'))
  t.false(followsCaseRule('Log-cache', ''))
  // Users copy the files in integrations into projects that have their own conventions.
  const files = modulesOutside('integrations').filter((file) => !file.endsWith('.d.ts'))
  t.true(files.includes('src/raft/step.ts'))
  t.deepEqual(
    files.filter((file) => !followsCaseRule(basename(file).replace(/\..*/, ''), textOf(file))),
    [],
  )
})

test('no two exported types have the same name', (t) => {
  // docs/basic is generated from src/raft and repeats its names.
  const files = modulesOutside('docs/basic')
  const filesByType = new Map<string, ReadonlySet<string>>()
  for (const file of files)
    for (const [, name = ''] of textOf(file).matchAll(/^export (?:type|interface|class) (\w+)/gm))
      filesByType.set(name, new Set([...(filesByType.get(name) ?? []), file]))
  t.deepEqual(filesByType.get('Server'), new Set(['src/raft/Server.ts']))
  t.deepEqual(
    [...filesByType].filter(([, declaredIn]) => declaredIn.size > 1),
    [],
  )
})

test('no two paths differ only in case, which macOS and Windows ignore', (t) => {
  const withParents = projectFiles().flatMap((file) =>
    file.split('/').map((_, k, names) => names.slice(0, k + 1).join('/')),
  )
  const paths = [...new Set(withParents)].map((path) => path.toLowerCase())
  t.true(paths.includes('src/raft'))
  t.deepEqual(
    paths.toSorted().filter((path, k, sorted) => path === sorted[k + 1]),
    [],
  )
})

test('every page that a source file mentions exists, and has the cited heading', (t) => {
  const args = [
    'grep',
    '--no-index',
    '--exclude-standard',
    '-hoE',
    String.raw`docs/[A-Za-z0-9/-]+\.md(#[a-z0-9-]+)?`,
    '--',
    ':!*.md',
  ]
  const links = new Set(execFileSync('git', args, { encoding: 'utf8' }).trim().split('\n'))
  t.true(links.has('docs/reference/trace-format.md'))
  t.deepEqual(
    [...links].filter((link) => !isValidLink('README.md', link)),
    [],
  )
})
