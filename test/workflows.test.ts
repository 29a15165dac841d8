/** Tests the workflows for releases and long checks, which no pull request runs. */
import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { parse } from 'yaml'
import { projectFiles } from '../scripts/running/projectFiles.ts'

interface Workflow {
  readonly on: { readonly workflow_dispatch?: { inputs: { command: { options: string[] } } } }
  readonly permissions: object
  readonly jobs: Readonly<Record<string, Job>>
}

interface Job {
  readonly needs?: string
  readonly uses?: string
  readonly steps?: readonly { readonly uses?: string; readonly run?: string }[]
  readonly strategy?: { readonly matrix: { readonly command: readonly string[] } }
}

const read = (file: string) => parse(readFileSync(`.github/workflows/${file}`, 'utf8')) as Workflow

const toolchains = readFileSync('.github/actions/toolchains/action.yml', 'utf8')
const nightly = read('nightly.yml')
const onDemand = read('on-demand.yml')
const scheduled = Object.values(nightly.jobs).flatMap((job) => job.strategy?.matrix.command ?? [])
const manual = onDemand.on.workflow_dispatch?.inputs.command.options ?? []

test('only the nightly workflow has a schedule', (t) => {
  const files = readdirSync('.github/workflows').filter((file) => 'schedule' in read(file).on)
  t.deepEqual(files, ['nightly.yml'])
})

test('scheduled commands have no variable arguments and no time limits', (t) => {
  for (const command of scheduled) t.notRegex(command, /[$`]|--seconds/)
})

test('the long checks that depend on timing run only on demand', (t) => {
  t.deepEqual(Object.keys(onDemand.on), ['workflow_dispatch'])
  for (const check of [/faults/, /recorders/, /--reproducers/, /libraries(?! --stepped)/]) {
    t.notRegex(scheduled.join('\n'), check)
    t.regex(manual.join('\n'), check)
  }
})

for (const script of ['verify', 'demo'])
  test(`the workflows name only existing tasks of npm run ${script}`, (t) => {
    const usage = execFileSync(process.execPath, ['scripts/run.mjs', script], { encoding: 'utf8' })
    const commands = [...scheduled, ...manual]
      .filter((command) => existsSync('private') || !/-- librar(y|ies)/.test(command))
      .join('\n')
    for (const [, task = ''] of commands.matchAll(new RegExp(`run ${script} -- (\\S+)`, 'g')))
      t.true(usage.includes(`\n  ${task} `), task)
  })

test('a release publishes nothing until all tests have passed', (t) => {
  const { jobs } = read('release.yml')
  const waitsForTests = (name: string): boolean => {
    const { needs, uses } = jobs[name] ?? {}
    return needs === undefined ? uses === './.github/workflows/ci.yml' : waitsForTests(needs)
  }
  for (const name of Object.keys(jobs)) t.true(waitsForTests(name), name)
  t.true('workflow_call' in read('ci.yml').on)
})

test('a release publishes nothing until the executables are built', (t) => {
  const { jobs } = read('release.yml')
  const followsBuild = ({ needs = '' }: Job): boolean => {
    const previous = jobs[needs]
    if (previous === undefined) return false
    return (
      previous.steps?.some(({ run = '' }) => run.includes('--binary')) === true ||
      followsBuild(previous)
    )
  }
  const publishers = Object.values(jobs).filter((job) =>
    /npm stage publish|gh release|site\.yml/.test(JSON.stringify(job)),
  )
  t.deepEqual(publishers.map(followsBuild), [true, true, true])
})

test('a job that has a token for npm installs and builds nothing', (t) => {
  const hasToken = (part: unknown) => /NPM_TOKEN|id-token/.test(JSON.stringify(part))
  const workflows = ['release.yml', 'site.yml', 'ci.yml'].map(read)
  t.false(workflows.some(({ permissions }) => hasToken(permissions)))
  const privileged = workflows.flatMap(({ jobs }) => Object.values(jobs)).filter(hasToken)
  const steps = JSON.stringify(privileged.map((job) => job.steps))
  t.notRegex(steps, /checkout|npx|npm (ci|install|pack|run)/)
  t.regex(steps, /npm stage publish [^"]*--ignore-scripts /)
})

for (const [tag, expected] of [
  ['v0.2.0', './release.tgz'],
  ['v0.2.0-rc.1', '--tag next ./release.tgz'],
] as const)
  test(`the release ${tag} is staged with ${expected}`, (t) => {
    const step = read('release.yml').jobs['package']?.steps?.at(-1)?.run ?? ''
    const env = { ...process.env, GITHUB_REF_NAME: tag }
    t.is(
      execFileSync('sh', ['-ec', `npm() { echo "$@"; }\n${step}`], { env, encoding: 'utf8' }),
      `stage publish --provenance --access public --ignore-scripts ${expected}\n`,
    )
  })

test("the schedule includes the proof's mutants, and can install Lean", (t) => {
  t.true(scheduled.includes('npm run verify -- proof --mutants'))
  t.true(nightly.jobs['long']?.steps?.some(({ uses }) => uses === './.github/actions/toolchains'))
  t.regex(toolchains, /uses: mamba-org\/setup-micromamba@/)
})

test('the site deploys only on a release or by hand', (t) => {
  t.deepEqual(Object.keys(read('site.yml').on), ['workflow_call', 'workflow_dispatch'])
  t.deepEqual(Object.keys(read('release.yml').on), ['release'])
})

test('the workflows and the pages use one version of each action', (t) => {
  const uses = projectFiles()
    .filter((file) => /\.(yml|md)$/.test(file))
    .flatMap((file) => readFileSync(file, 'utf8').match(/(?<=uses: )\S+@v\d+/g) ?? [])
  const actions = Map.groupBy(new Set(uses), (use) => use.split('@')[0])
  t.true(actions.has('actions/checkout'))
  for (const versions of actions.values()) t.is(versions.length, 1, versions.join(', '))
})

test('the workflows install the versions of the toolchains that contributors are told to use', (t) => {
  const recipes = readFileSync('docs/internals/recipes.md', 'utf8')
  const installers = {
    Java: /java-version: (\d+)/,
    Maven: /VERSION: (\d+\.\d+)/,
    Rust: /rustup default ([\d.]+)/,
    GCC: / gcc=(\d+)/,
  }
  for (const [name, installer] of Object.entries(installers))
    t.true(recipes.includes(`${name} ${installer.exec(toolchains)?.[1] ?? 'is missing'}`), name)
})
