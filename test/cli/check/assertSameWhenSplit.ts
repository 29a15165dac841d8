import { readFileSync } from 'node:fs'
import type { ExecutionContext } from 'ava'
import type { TraceHeader } from '../../../src/trace/RaftTrace.ts'
import { checkFiles } from './RunCheck.ts'

interface JsonResult {
  readonly verdict: string
  readonly violations: readonly { readonly rule: string }[]
  readonly deviations: readonly { readonly name: string }[]
}

/** Runs `check` and returns the verdict, the most serious violated rule, and the deviation names. */
const findings = async (files: Readonly<Record<string, string>>, ...flags: readonly string[]) => {
  const { stdout } = await checkFiles(files, '--json', ...flags)
  const [{ verdict, violations, deviations }] = JSON.parse(stdout) as readonly [JsonResult]
  const names = deviations.map((each) => each.name).toSorted()
  return { verdict, rule: violations[0]?.rule, names }
}

/** Asserts that a trace has the same findings when it is split into one file per server. */
export const assertSameWhenSplit = async (t: ExecutionContext, path: string): Promise<void> => {
  const text = readFileSync(path, 'utf8')
  const [header = '', ...lines] = text.trimEnd().split('\n')
  const declared = JSON.parse(header) as TraceHeader
  const { servers, complete = [] } = declared
  // Without "steps", a file may end early, and a line may receive a message from after that end.
  const ownHeader = JSON.stringify({
    ...declared,
    complete: [...new Set([...complete, 'steps'])],
  })
  const logs = servers.map((server) => {
    const own = lines.filter((line) => (JSON.parse(line) as { server: string }).server === server)
    return [`${server}.ndjson`, [ownHeader, ...own, ''].join('\n')] as const
  })
  const split = await findings(Object.fromEntries(logs), '--one-run')
  t.deepEqual(split, await findings({ 'run.ndjson': text }), path)
}
