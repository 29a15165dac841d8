/** `npm start [-- ARGUMENTS]`: `raft-conformance conform`, for somebody who sees it for the first time. */
import { spawn } from 'node:child_process'
import process from 'node:process'
import { say } from './running/CommandLine.ts'

const SIGN_OF_LIFE_MS = 4_000

/** Without a terminal the program shows no progress, and who waits wants to know that it works. */
const tellThatItWorks = (): ReturnType<typeof setInterval> | undefined => {
  if (process.stderr.isTTY) return undefined
  const began = performance.now()
  return setInterval(() => {
    const seconds = ((performance.now() - began) / 1000).toFixed(0)
    process.stderr.write(`comparing specification and core ... ${seconds} s\n`)
  }, SIGN_OF_LIFE_MS)
}

const conform = (args: readonly string[]): Promise<number> =>
  new Promise((done, fail) => {
    process.stderr.write('comparing specification and core ...\n')
    const program = ['build/src/cli/bin.js', 'conform', ...args]
    const child = spawn(process.execPath, program, { stdio: 'inherit' })
    const signs = tellThatItWorks()
    child.on('error', fail)
    child.on('close', (status) => {
      clearInterval(signs)
      done(status ?? 2)
    })
  })

/** One line for each kind of reader, as in the README. */
const NEXT = `
What next?
  You have a Raft:    log what it does, and check that: README.md, "Check your own Raft"
  You learn Raft:     read docs/README.md, and break a rule: npm run demo -- break VotesTwice
  You write TLA+:     explore a model without Java: docs/Engine.md`

/** @returns the exit code */
export const main = async (args: readonly string[]): Promise<number> => {
  const code = await conform(args)
  if (code === 0 && args.length === 0) say(NEXT)
  return code
}
