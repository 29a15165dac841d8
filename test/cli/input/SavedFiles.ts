/** Runs commands on files that are saved byte for byte, as editors, shells and crashes leave them. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, sep } from 'node:path'
import { Readable } from 'node:stream'
import * as E from 'fp-ts/lib/Either.js'
import type { Io } from '../../../src/cli/io/Io.ts'
import { nodeIo } from '../../../src/cli/io/nodeIo.ts'
import { main } from '../../../src/cli/program.ts'
import { memoryIo } from '../memoryIo.ts'

export type Contents = string | Buffer

/** Runs a command in which each of the names stands for a real file. The name `-` is standard input. */
export const runOn = async (
  files: Readonly<Record<string, Contents>>,
  ...args: readonly string[]
) => {
  const directory = mkdtempSync(join(tmpdir(), 'raft-conformance-'))
  const pathOf = (name: string) => (name !== '-' && name in files ? join(directory, name) : name)
  const [real, memory] = [nodeIo(), memoryIo()]
  const { stdout, stderr, now, peakMemory, trapSignals, maxWorkers, environment } = memory.io
  const io: Io = {
    ...real,
    stdout,
    stderr,
    now,
    peakMemory,
    trapSignals,
    maxWorkers,
    environment,
    stderrIsTerminal: false,
    openFile: (path) =>
      path === '-'
        ? Promise.resolve(E.right(Readable.from([Buffer.from(files[path] ?? '')])))
        : real.openFile(path),
  }
  try {
    for (const [name, contents] of Object.entries(files))
      writeFileSync(join(directory, name), contents)
    const code = await main(args.map(pathOf), io)
    return { code, output: (memory.stdout() + memory.stderr()).replaceAll(directory + sep, '') }
  } finally {
    rmSync(directory, { recursive: true })
  }
}

export const check = (contents: Contents, ...flags: readonly string[]) =>
  runOn({ run: contents }, 'check', 'run', ...flags)

export const bytesOf = (...parts: readonly Contents[]): Buffer =>
  Buffer.concat(parts.map((part) => Buffer.from(part)))

export const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1')

/** Encodes text as the `>` of Windows PowerShell does. */
export const powerShell = (text: string): Buffer =>
  Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')

/** Ways of saving a text that must change neither its result nor its line numbers. */
export const HARMLESS: Readonly<Record<string, (text: string) => string>> = {
  CRLF: (text) => text.replaceAll('\n', '\r\n'),
  'a byte order mark': (text) => `\ufeff${text}`,
  'a byte order mark and CRLF': (text) => `\ufeff${text.replaceAll('\n', '\r\n')}`,
  'no final newline': (text) => text.trimEnd(),
  'blank lines at the end': (text) => `${text}\n \t\n\r\n `,
}

/** A trace whose last event, on line 25, violates a safety rule. */
export const VIOLATING = readFileSync('traces/examples/old-term-committed.ndjson', 'utf8')

/** The first 60 lines of a log of etcd, which pass. */
export const ETCD = `${readFileSync('traces/libraries/etcd-3.7.0-trace-log.ndjson', 'utf8').split('\n', 60).join('\n')}\n`

/** Adds the prefix of zap's console encoder to each line. */
export const withPrefix = (text: string): string =>
  text.replace(/^\{/gm, '2027-01-05T09:00:00Z\tDEBUG\ttrace\t{')
