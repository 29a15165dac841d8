/** Tests that a default `npm start` passes, and that it takes every branch of every rule. */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import test from 'ava'
import ts from 'typescript'

/** The branches that no state of the specification reaches, by reason. Unit tests cover them. */
const UNREACHABLE: Readonly<Record<string, readonly string[]>> = {
  'Election Safety rules out two leaders in one term.': [
    "HandleAppendEntriesRequest: if (s.role._tag === 'Leader') return none",
    "HandleInstallSnapshotRequest: if (s.role._tag === 'Leader') return none",
  ],
  'In the specification, every server is known from the start, so a leader tracks them all.': [
    'HandleAppendEntriesResponse: if (!tracks(s.role, m.source)) return taken(s, [])',
    'HandleInstallSnapshotResponse: if (!tracks(s.role, m.source)) return taken(s, [])',
  ],
  'The branch throws if an invariant is violated.': [
    'entryAt: return upTo.entry !== null && upTo.length === index',
    'ofPeer: perPeer[peer] ?? invariantViolated(`${peer} is not a peer`)',
    'termAt: return upTo.length === index',
  ],
  'The test only narrows a type. Its callers have already checked the role.': [
    "withJoiningServers: if (role._tag !== 'Leader') return s",
  ],
}

type Locations = Readonly<
  Record<string, { readonly loc: { readonly start: { readonly line: number } } }>
>

/** The coverage of one file in Istanbul's format. `b` and `f` have the counts. */
interface FileCoverage {
  readonly branchMap: Locations
  readonly fnMap: Locations
  readonly b: Readonly<Record<string, readonly number[]>>
  readonly f: Readonly<Record<string, number>>
}

const constantsIn = (file: string): readonly ts.VariableDeclaration[] =>
  ts
    .createSourceFile(file, readFileSync(file, 'utf8'), ts.ScriptTarget.Latest, true)
    .statements.filter(ts.isVariableStatement)
    .flatMap(({ declarationList }) => [...declarationList.declarations])

/** Returns true if the identifier has the constant's name, in its module or one that imports it. */
const isNamedBy = (constant: ts.VariableDeclaration, identifier: ts.Identifier): boolean => {
  const [home, user] = [constant.getSourceFile(), identifier.getSourceFile()]
  return (
    constant.name.getText() === identifier.text &&
    (home === user || user.text.includes(`from './${basename(home.fileName)}'`))
  )
}

/** Returns the rules, and every constant of the core that they refer to, directly or indirectly. */
const usedByRules = (): ReadonlySet<ts.VariableDeclaration> => {
  const all = readdirSync('src/raft')
    .filter((name) => name.endsWith('.ts'))
    .flatMap((name) => constantsIn(`src/raft/${name}`))
  const used = new Set(all.filter(({ name }) => name.getText() === 'runRule'))
  const visit = (node: ts.Node): void => {
    if (ts.isIdentifier(node))
      for (const constant of all) if (isNamedBy(constant, node)) used.add(constant)
    if (ts.isPropertyAccessExpression(node)) visit(node.expression)
    else ts.forEachChild(node, visit)
  }
  used.forEach(visit)
  return used
}

/** Returns the lines with a branch that was not taken, or a function that was not called. */
const missedLines = ({ branchMap, b, fnMap, f }: FileCoverage): readonly number[] =>
  [
    ...Object.entries(branchMap).filter(([id]) => b[id]?.includes(0)),
    ...Object.entries(fnMap).filter(([id]) => f[id] === 0),
  ].map(([, { loc }]) => loc.start.line)

/** Returns the missed lines of a constant, each as `name: text`. */
const missedIn = (constant: ts.VariableDeclaration, coverage?: FileCoverage): readonly string[] => {
  const file = constant.getSourceFile()
  if (coverage === undefined) return [`${file.fileName} has no coverage data`]
  const lineAt = (position: number) => file.getLineAndCharacterOfPosition(position).line + 1
  return missedLines(coverage)
    .filter((line) => lineAt(constant.getStart()) <= line && line <= lineAt(constant.end))
    .map((line) => `${constant.name.getText()}: ${file.text.split('\n')[line - 1]?.trim() ?? ''}`)
}

test('the default run passes on one screen, and takes every reachable branch of the rules', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'start-coverage-'))
  t.teardown(() => {
    rmSync(directory, { recursive: true })
  })
  const c8 = [
    'node_modules/c8/bin/c8.js',
    '--include=build/src/raft/*',
    '--include=src/raft/*',
    '--reporter=json',
    `--reports-dir=${directory}`,
  ]
  const start = [process.execPath, 'scripts/run.mjs', 'start', '--workers=1']
  const { status, stdout } = spawnSync(process.execPath, [...c8, ...start], { encoding: 'utf8' })
  t.is(status, 0, stdout)
  t.true(stdout.split('\n').length <= 24, stdout)
  const [, quoted] =
    /ends with:\n\n```text\n([^`]+)```/.exec(readFileSync('README.md', 'utf8')) ?? []
  t.is(quoted, stdout.split('\n\n').at(-1), 'the README quotes the closing lines')

  const report = readFileSync(join(directory, 'coverage-final.json'), 'utf8')
  const files = JSON.parse(report) as Readonly<Record<string, FileCoverage>>
  const missed = [...usedByRules()].flatMap((constant) =>
    missedIn(constant, files[constant.getSourceFile().fileName]),
  )
  t.deepEqual(missed.toSorted(), Object.values(UNREACHABLE).flat().toSorted())
})
