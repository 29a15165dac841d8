/** Makes a Node program print its resource usage as it exits. `Measure.ts` preloads this module. */
import { writeSync } from 'node:fs'
import process from 'node:process'
import { isMainThread } from 'node:worker_threads'

// Worker threads inherit the preload, and the figures of the process include them.
if (isMainThread)
  process.on('exit', () => {
    writeSync(process.stderr.fd, `\nresource usage: ${JSON.stringify(process.resourceUsage())}\n`)
  })
