import { execFileSync } from 'node:child_process'
import test from 'ava'
import { argumentsOf, EXAMPLE_TRACES } from '../../../scripts/generate/GoldenTraces.ts'
import { goalExamples } from '../../../scripts/generate/GoldenIndex.ts'

test('a shell reads each command in the table as the arguments of its golden trace', (t) => {
  const commands = goalExamples().match(/(?<=`npx raft-conformance generate )[^`|]+/g) ?? []
  const parsed = commands.map((args) =>
    execFileSync('sh', ['-c', String.raw`printf '%s\n' ${args}`], { encoding: 'utf8' })
      .trimEnd()
      .split('\n'),
  )
  t.deepEqual(parsed, Object.values(EXAMPLE_TRACES).map(argumentsOf))
})
