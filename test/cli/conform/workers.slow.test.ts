import test from 'ava'
import { nodeIo } from '../../../src/cli/io/nodeIo.ts'
import { main } from '../../../src/cli/program.ts'
import { memoryIo } from '../memoryIo.ts'

test('two models pass in two worker threads and are reported largest first', async (t) => {
  const memory = memoryIo({}, { readText: nodeIo().readText, packageRoot: nodeIo().packageRoot })
  const code = await main(['conform', 'AppliedLateMachine', 'PlainRaft', '--json'], memory.io)
  const document = JSON.parse(memory.stdout()) as {
    readonly workers: number
    readonly models: readonly { readonly model: string; readonly failures: readonly string[] }[]
  }
  t.is(document.workers, 2)
  t.deepEqual(
    document.models.map(({ model, failures }) => [model, failures]),
    [
      ['PlainRaft', []],
      ['AppliedLateMachine', []],
    ],
  )
  t.is(code, 0)
})
