import { spawnSync } from 'node:child_process'
import test from 'ava'
import { runnableUrl } from '../../../src/cli/io/PackagePaths.ts'

const MODULE = runnableUrl('src/cli/io/trapSignals.ts').href

for (const signal of ['SIGINT', 'SIGTERM'])
  test(`${signal} is reported during a computation, and then terminates the process`, (t) => {
    const script = `import { trapSignals } from '${MODULE}'
const { pause } = trapSignals(async (signal) => console.log(signal))
process.kill(process.pid, '${signal}')
for (;;) await pause()`
    const result = spawnSync(process.execPath, ['--input-type=module', '--eval', script], {
      encoding: 'utf8',
      timeout: 30_000,
      killSignal: 'SIGKILL',
    })
    t.like(result, { signal, stdout: `${signal}\n` })
  })
