/**
 * Tests the GitHub action by running its steps as the GitHub runner does: each step is a script
 * file, run by bash in the user's workspace, with the inputs in environment variables.
 */
import { spawnSync } from 'node:child_process'
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import test, { type ExecutionContext } from 'ava'
import { parse } from 'yaml'
import { PACKAGE_ROOT } from '../../src/cli/io/PackagePaths.ts'

interface Action {
  readonly inputs: Readonly<
    Record<string, { readonly required?: boolean; readonly default?: string }>
  >
  readonly runs: {
    readonly using: string
    readonly steps: readonly {
      readonly name: string
      readonly shell?: string
      readonly run?: string
      readonly env?: Readonly<Record<string, string>>
    }[]
  }
}

const actionDirectory = fileURLToPath(new URL('.github/actions/check/', PACKAGE_ROOT))
const action = parse(readFileSync(join(actionDirectory, 'action.yml'), 'utf8')) as Action

/** Expands `${{ inputs.NAME }}`, the only kind of workflow expression that the action uses. */
const expandInputs = (
  t: ExecutionContext,
  text: string,
  inputs: Readonly<Record<string, string>>,
) =>
  text.replace(/\$\{\{ inputs\.(\w+) \}\}/g, (_, name: string) => {
    t.true(name in action.inputs, `the action must declare the input ${name}`)
    return inputs[name] ?? action.inputs[name]?.default ?? ''
  })

/** Runs the action's scripts in a temporary workspace, stopping at the first one that fails. */
const run = (t: ExecutionContext, inputs: Readonly<Record<string, string>>, prelude = '') => {
  // On macOS, the temporary directory's path has a symbolic link, unlike a runner's workspace.
  const workspace = mkdtempSync(join(realpathSync(tmpdir()), 'raft workspace '))
  t.teardown(() => {
    rmSync(workspace, { recursive: true })
  })
  mkdirSync(join(workspace, 'traces', 'last night'), { recursive: true })
  copyFileSync(
    'traces/examples/follower-commits-rightly.ndjson',
    join(workspace, 'traces/good.ndjson'),
  )
  const header = '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}'
  writeFileSync(
    join(workspace, 'traces/last night/bad.ndjson'),
    `${header}\n{"server":"s1","action":"BecomeLeader"}\n`,
  )
  // Replace npm with a stub that fails. An already built clone must not reinstall its packages,
  // which would break other running tests.
  const npm = join(workspace, 'npm.js')
  writeFileSync(npm, 'process.exitCode = 1')
  const github = {
    GITHUB_ACTIONS: 'true',
    GITHUB_ACTION_PATH: actionDirectory.replace(/\/$/, ''),
    GITHUB_WORKSPACE: workspace,
    GITHUB_STEP_SUMMARY: join(workspace, 'summary.md'),
  }
  const results = []
  for (const [k, { run: script, shell, env = {} }] of action.runs.steps.entries()) {
    if (script === undefined) continue
    t.is(shell, 'bash')
    t.notRegex(script, /\$\{\{/, 'interpolating an input into a script allows shell injection')
    const file = join(workspace, `step${k}.sh`)
    writeFileSync(file, prelude + script)
    const given = Object.fromEntries(
      Object.entries(env).map(([name, text]) => [name, expandInputs(t, text, inputs)]),
    )
    const { status, stdout, stderr } = spawnSync(
      'bash',
      ['--noprofile', '--norc', '-eo', 'pipefail', file],
      {
        cwd: workspace,
        encoding: 'utf8',
        env: { ...process.env, npm_execpath: npm, ...github, ...given },
      },
    )
    results.push({ status, stdout, stderr })
    if (status !== 0) break
  }
  const read = (file: string): string => readFileSync(join(workspace, file), 'utf8')
  return { results, read }
}

test('the GitHub action passes for a conforming trace', (t) => {
  const { results, read } = run(t, { traces: 'traces/good.ndjson' })
  t.deepEqual(
    results.map(({ status }) => status),
    [0, 0],
  )
  t.regex(results[1]?.stdout ?? '', /^traces\/good\.ndjson: conformance: conforms$/m)
  t.regex(read('summary.md'), /^### Raft traces: 1 passed\n/)
})

test('the GitHub action expands recursive globs, allows spaces in paths, and fails on a deviation', (t) => {
  const { results, read } = run(t, {
    traces: 'traces/**/*.ndjson\n',
    arguments: '--html=run.html\n--junit=report.xml\n',
  })
  t.is(results[1]?.status, 1)
  t.regex(results[1]?.stderr ?? '', /^::error file=traces\/last night\/bad\.ndjson,line=2,/m)
  t.regex(read('summary.md'), /^### Raft traces: 1 failed, 1 passed\n/)
  t.regex(read('report.xml'), /<testsuites tests="2" failures="1"/)
  t.regex(read('run.html'), /^<!doctype html>/)
})

test('the GitHub action fails if a glob matches no trace', (t) => {
  const { results } = run(t, { traces: 'none/*.ndjson; touch broken' })
  t.is(results[1]?.status, 2)
  t.regex(results[1]?.stderr ?? '', /^none\/\*\.ndjson; touch broken: no such file or directory/m)
})

test('with the Bash of macOS, the GitHub action rejects only recursive globs', (t) => {
  const withoutGlobstar = 'shopt() { return 1; }\n'
  t.is(run(t, { traces: 'traces/*.ndjson' }, withoutGlobstar).results[1]?.status, 0)
  const { results } = run(t, { traces: 'traces/**/*.ndjson' }, withoutGlobstar)
  t.is(results[1]?.status, 2)
  t.regex(results[1]?.stderr ?? '', /^The pattern \*\* needs Bash 4/)
})

test('the GitHub action does not take the name of a trace for an option', (t) => {
  const plant = 'cp traces/good.ndjson ./--junit=planted.ndjson\n'
  const { results, read } = run(t, { traces: '*.ndjson' }, plant)
  t.is(results[1]?.status, 0)
  t.regex(results[1]?.stdout ?? '', /^--junit=planted\.ndjson: conformance: conforms$/m)
  t.throws(() => read('planted.ndjson'))
})
