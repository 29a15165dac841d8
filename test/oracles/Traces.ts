/**
 * Cross-checks the verdicts of `check` against TLC running spec/TraceRaft.tla. TLC knows only the
 * specification, so the comparison uses strict conformance: benign deviations count as deviations.
 */
import { copyFileSync, createReadStream, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { constantsSection } from '../../src/mapping/ModelConstants.ts'
import { createTraceChecker, corruptedTraces, validTrace } from '../check/TestTraces.ts'
import { BUGGY, CORRECT } from '../check/JoiningServers.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { openTrace } from '../trace/openTrace.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import { withTemporaryDirectory } from '../../scripts/running/Process.ts'
import { incompleteTraceCases } from './IncompleteTraces.ts'
import type { OracleComparison, Task } from './Task.ts'
import { removeRandomFields } from './PartialLogging.ts'
import { runTlc } from './Tlc.ts'
import { acceptedLines, TRACE_DATA, traceData } from './TraceData.ts'
import type { OracleTrace } from './TraceData.ts'

const VALID = 24
const CORRUPTED = 500
/**
 * The number of corrupted traces rejected by `check` that TLC also validates. TLC validates every
 * corrupted trace that `check` does not reject.
 */
const REJECTED = 48
/**
 * The number of valid traces, and of corrupted traces, that are also checked with fields removed.
 */
const PARTIAL_TRACES = 24
/** Partial traces are cut to this length, because each line can match many steps. */
const PARTIAL_TRACE_LINES = 40
/** The maximum number of traces per TLC run. Batching amortizes startup but uses more memory. */
const BATCH_SIZE = 24

const FULL = 'with all fields'
const PARTIAL = 'with some fields removed'

/** A verdict on a trace. `line` is the first nonconforming line, counting the header as line 1. */
type Verdict = { readonly line: number } | 'conforms' | 'inconclusive'

interface Case extends OracleTrace {
  readonly kind?: string
  readonly subject: string
  readonly ours: Verdict
}

const show = (verdict: Verdict): string =>
  typeof verdict === 'string' ? verdict : `deviates at line ${String(verdict.line)}`

const ourVerdicts = async (): Promise<(trace: OracleTrace) => Verdict> => {
  const check = createTraceChecker(await raftSpecification())
  return (trace) => {
    const { conformance, checked } = check(trace)
    if (conformance !== 'deviates') return conformance
    return { line: checked?.divergence?.line ?? checked?.number ?? 1 }
  }
}

const tlcVerdict = (accepted: number, { lines }: OracleTrace): Verdict =>
  accepted === lines.length ? 'conforms' : { line: accepted + 2 }

const compare = (
  { kind, subject, ours, ...trace }: Case,
  accepted: number | undefined,
  output: string,
): OracleComparison => {
  const tlc =
    accepted === undefined
      ? `failed: ${output.trim().slice(-500)}`
      : show(tlcVerdict(accepted, trace))
  const agrees = ours !== 'inconclusive' && tlc === show(ours)
  const result = agrees ? tlc : `built-in: ${show(ours)}; TLC: ${tlc}`
  return { subject, agrees, result, ...(kind === undefined ? {} : { kinds: [`traces ${kind}`] }) }
}

const compareBatch = (jar: string, batch: readonly [Case, ...Case[]]) =>
  withTemporaryDirectory(async (directory): Promise<readonly OracleComparison[]> => {
    const { module, config } = traceData(batch)
    const job = {
      config: join(directory, 'TraceRaft.cfg'),
      spec: join(directory, 'TraceRaft.tla'),
      libraries: [resolve('spec')],
      isShort: true,
    }
    copyFileSync(join('spec', 'TraceRaft.tla'), job.spec)
    writeFileSync(job.config, config)
    writeFileSync(join(directory, `${TRACE_DATA}.tla`), module)
    const { status, output } = await runTlc(jar, job)
    const accepted = status === 0 ? acceptedLines(output, batch.length) : []
    return batch.map((each, k) => compare(each, accepted[k], output))
  })

/** Groups cases into batches that have the same constants and so can share one TLC run. */
const batches = (cases: readonly Case[]): readonly (readonly [Case, ...Case[]])[] => {
  const open = new Map<string, [Case, ...Case[]]>()
  const full: [Case, ...Case[]][] = []
  for (const each of cases) {
    const key = constantsSection(each.header)
    const batch = open.get(key)
    if (batch === undefined) open.set(key, [each])
    else if (batch.push(each) === BATCH_SIZE) {
      full.push(batch)
      open.delete(key)
    }
  }
  return [...full, ...open.values()]
}

const tasksOf = (jar: string, cases: readonly Case[]): readonly Task[] =>
  batches(cases).map((batch, k) => ({
    name: `traces, batch ${String(k + 1)}`,
    run: () => compareBatch(jar, batch),
  }))

/** Returns tasks for generated traces: valid, corrupted, partially logged, and incomplete ones. */
export const sampleTasks = async (jar: string): Promise<readonly Task[]> => {
  const verdict = await ourVerdicts()
  const valid = Array.from({ length: VALID }, (_, seed): Case => {
    const trace = validTrace(seed)
    return { ...trace, kind: FULL, subject: `trace ${String(seed)}`, ours: verdict(trace) }
  })
  const corrupted = corruptedTraces(CORRUPTED).map((trace): Case => {
    const subject = `corrupted trace ${String(trace.seed)}: ${trace.kind}`
    const { header, lines } = trace
    return { header, lines, kind: FULL, subject, ours: verdict(trace) }
  })
  const toPartial = (from: readonly Case[]): readonly Case[] =>
    from.slice(0, PARTIAL_TRACES).map(({ subject, header, lines }, seed): Case => {
      const trace = removeRandomFields({ header, lines: lines.slice(0, PARTIAL_TRACE_LINES) }, seed)
      return {
        ...trace,
        kind: PARTIAL,
        subject: `partially logged ${subject}`,
        ours: verdict(trace),
      }
    })
  const accepted = corrupted.filter(({ ours }) => typeof ours === 'string')
  const rejected = corrupted.filter(({ ours }) => typeof ours !== 'string').slice(0, REJECTED)
  const parts = incompleteTraceCases().map((part): Case => ({ ...part, ours: verdict(part) }))
  const partial = [...toPartial(valid), ...toPartial(corrupted)]
  const joining = Object.entries({ ...CORRECT, ...BUGGY }).map(([title, trace]): Case => ({
    ...trace,
    subject: `a server that ${title}`,
    ours: verdict(trace),
  }))
  return tasksOf(jar, [...valid, ...accepted, ...rejected, ...partial, ...parts, ...joining])
}

const readTrace = async (file: string): Promise<OracleTrace> => {
  const opened = await openTrace(createReadStream(file))
  if (opened._tag === 'Left') throw new Error(`${file}: ${opened.left.message}`)
  const { header, batches } = opened.right
  const lines: TraceLine[] = []
  for await (const batch of batches) {
    if (batch._tag === 'Left') throw new Error(`${file}: ${batch.left.message}`)
    lines.push(...batch.right.lines.map(({ line }) => line))
  }
  return { header, lines }
}

/** Returns tasks that cross-check the given trace files. Throws if a file cannot be parsed. */
export const fileTasks = async (
  jar: string,
  files: readonly string[],
): Promise<readonly Task[]> => {
  const verdict = await ourVerdicts()
  const cases: Case[] = []
  for (const file of files) {
    const trace = await readTrace(file)
    cases.push({ ...trace, subject: file, ours: verdict(trace) })
  }
  return tasksOf(jar, cases)
}
