import { readFileSync } from 'node:fs'
import test from 'ava'
import { main } from '../../src/cli/program.ts'
import { specIo } from './specIo.ts'

const SIMULATE = 'simulate --servers 3 --steps 200 --clients 2'

/** Each command, and a file that it writes. */
const OUTPUTS = [
  [`${SIMULATE} --out run.ndjson`, 'run.ndjson'],
  [`${SIMULATE} --out run.ndjson --per-server`, 'run.s3.ndjson'],
  [`${SIMULATE} --out run.ndjson --history history`, 'history'],
  [`${SIMULATE} --history history`, 'history'],
  ['generate --steps 3 -o run.ndjson', 'run.ndjson'],
] as const

const FOREIGN = [
  readFileSync('traces/examples/old-term-committed.ndjson', 'utf8'),
  readFileSync('traces/libraries/etcd-3.7.0-trace-log.ndjson', 'utf8'),
  '{"format":"raft-trace","version":1,"servers":["s1"],"implementation":{"name":"mine"},"seed":1}\n',
  '{"format":"raft-trace","version":1,"servers":["s1"],"implementation":{"name":"raft-conformance"}}\n',
  `${'\n'.repeat(5_000)}notes`,
]

for (const [command, file] of OUTPUTS) {
  test(`${command} writes nothing if ${file} is someone else's`, async (t) => {
    for (const text of FOREIGN) {
      const { io, files, stdout, stderr } = specIo({ [file]: text })
      const before = new Map(files)
      t.is(await main(command.split(' '), io), 2)
      t.true(stderr().startsWith(`${file}: the file exists and is not a trace`), stderr())
      t.deepEqual([files, stdout()], [before, ''])
    }
  })

  test(`${command} replaces an empty ${file}, and then its own`, async (t) => {
    const { io, files } = specIo({ [file]: '' })
    t.is(await main(command.split(' '), io), 0)
    const first = files.get(file)
    t.not(first, '')
    t.is(await main([...command.split(' '), '--seed', '2'], io), 0)
    t.not(files.get(file), first)
  })
}

test("simulate and generate do not replace each other's traces", async (t) => {
  const { io } = specIo({})
  const write = (command: string, file: string) => main([command, '--steps', '3', '-o', file], io)
  t.deepEqual([await write('simulate', 'a'), await write('generate', 'b')], [0, 0])
  t.deepEqual([await write('simulate', 'b'), await write('generate', 'a')], [2, 2])
})
