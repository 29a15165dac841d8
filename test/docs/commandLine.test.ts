import { readFileSync } from 'node:fs'
import test from 'ava'
import { runBlockCommands } from '../../scripts/pages/Page.ts'
import { main } from '../../src/cli/program.ts'
import { memoryIo } from '../cli/memoryIo.ts'

const PAGE = 'docs/reference/command-line.md'

test(`${PAGE} shows the help of every command`, async (t) => {
  const { io, stdout } = memoryIo()
  await main(['--help'], io)
  const commands = stdout().match(/(?<=^ {2})(?!help )[a-z][\w-]*/gm) ?? []
  const shown = runBlockCommands(readFileSync(PAGE, 'utf8')).map((line) => line.split(' | ')[0])
  t.deepEqual(shown, [
    'raft-conformance --help',
    ...commands.map((command) => `raft-conformance ${command} --help`),
  ])
})
