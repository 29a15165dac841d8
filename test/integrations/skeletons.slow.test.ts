/** Builds and runs each adapter skeleton with the commands that `init --adapter` prints. */
import { copyFileSync, cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import test from 'ava'
import { run, withTemporaryDirectory } from '../../scripts/running/Process.ts'
import { SKELETON_DIRECTORY, skeletons, type Skeleton } from '../../src/cli/skeletons.ts'

type Language = keyof typeof skeletons

/**
 * The replacements that fill in a skeleton with a stub. The stub logs and sends a message on a
 * timeout, throws on a restart, and leaves the heartbeat unfilled.
 */
const stubs: Readonly<Record<Language, Readonly<Record<string, string>>>> = {
  c: {
    'FILLED_IN = false': 'FILLED_IN = true',
    'adapter_stub("server_create")': 'return calloc(1, sizeof(struct server))',
    'adapter_stub("server_destroy")': 'free(s)',
    'adapter_stub("server_timeout")': 'puts("log"); adapter_send("TimeoutNowRequest", 1, 2, 3)',
    'adapter_stub("server_restart")': 'printf("bug in Raft"); abort()',
    'adapter_stub("server_state")': '',
  },
  go: {
    'filledIn = false': 'filledIn = true',
    'stub("newServer")': '',
    'stub("timeout")': 'os.Stdout.WriteString("log\\n"); send(object{"dest": "s2"})',
    'stub("restart")': 'panic("bug in Raft")',
    'stub("state")': '',
  },
  java: {
    'FILLED_IN = false': 'FILLED_IN = true',
    'throw stub("Server");': 'this.send = send; } Consumer<Map<String, ?>> send; {',
    'throw stub("timeout")': 'System.out.println("log"); send.accept(Map.of("dest", "s2"))',
    'stub("restart")': 'new Exception("bug in Raft")',
    'throw stub("state")': 'return Map.of()',
  },
  python: {
    'FILLED_IN = False': 'FILLED_IN = True',
    'stub("__init__")': 'self.send = send',
    'stub("timeout")': 'print("log"); self.send({"dest": "s2"})',
    'stub("restart")': 'raise Exception("bug in Raft")',
    'stub("state")': '{}',
  },
  rust: {
    'bool = false': 'bool = true',
    'struct Server {}': 'struct Server(Sender<Value>);',
    'stub("new")': 'Server(_outbox)',
    'stub("timeout")': 'self.0.send(json!({"dest": "s2"})).unwrap()',
    'stub("restart")': 'panic!("bug in Raft")',
    'stub("state")': 'json!({})',
  },
  typescript: {
    'FILLED_IN = false': 'FILLED_IN = true',
    "stub('timeout')": "{ console.log('log'); _send({ dest: 's2' }) }",
    "stub('restart')": "{ throw new Error('bug in Raft') }",
    "stub('state')": '({})',
  },
}

/** Copies a skeleton into `directory`, and returns its description. */
const install = (language: Language, directory: string): Skeleton => {
  cpSync(join('integrations/adapters', language), directory, { recursive: true })
  if (language === 'c') cpSync('integrations/recorders/c', directory, { recursive: true })
  if (language === 'rust') {
    // Use the same pinned and compiled dependencies as the test vector runner.
    copyFileSync('integrations/runners/rust/Cargo.lock', join(directory, 'Cargo.lock'))
    mkdirSync('build/runners/rust', { recursive: true })
    symlinkSync(resolve('build/runners/rust'), join(directory, 'target'))
  }
  if (language !== 'typescript') return skeletons[language]
  // Node 20 cannot run TypeScript, so use the compiled skeleton.
  copyFileSync('build/integrations/adapters/typescript/adapter.js', join(directory, 'adapter.js'))
  return { files: ['adapter.js'], start: skeletons.typescript.start.replace(/\.ts$/, '.js') }
}

const init = (...options: readonly string[]) => ({ init: { servers: ['s1', 's2'], options } })
const event = (action: string) => ({ event: { server: 's1', action } })

const READY = {
  ready: true,
  does: [
    'UpdateTerm',
    'BecomeLeader',
    'AdvanceCommitIndex',
    'ApplyEntry',
    'RequestVote',
    'AppendEntries',
  ],
  options: [],
}

/** Returns the response to a timeout. In C, every message has the four common fields. */
const stepIn = (language: Language) => ({
  state: {},
  sent: [
    { dest: 's2', ...(language === 'c' && { type: 'TimeoutNowRequest', source: 's1', term: 3 }) },
  ],
})

for (const language of Object.keys(skeletons) as Language[])
  test.serial(
    `the ${language} skeleton refuses to start until it is filled in, and then follows the protocol`,
    (t) =>
      withTemporaryDirectory(async (root) => {
        const directory = join(root, SKELETON_DIRECTORY)
        const { files, build = 'true', start } = install(language, directory)
        const shell = (command: string, input = '') =>
          run(
            'env',
            ['CARGO_PROFILE_DEV_DEBUG=false', 'sh', '-c', `cd '${root}' && ${command}`],
            input,
          )
        const compile = async () => {
          const { status, output } = await shell(build)
          t.is(status, 0, output)
        }
        const send = (...requests: readonly object[]) =>
          shell(start, requests.map((request) => `${JSON.stringify(request)}\n`).join(''))
        const responses = (stdout: string): unknown =>
          JSON.parse(`[${stdout.trim().replaceAll('\n', ',')}]`)

        await compile()
        const unfilled = await send(init())
        t.is(unfilled.status, 0)
        t.regex(unfilled.stdout, /^\{"refused": ?"fill in each STUB in raft-adapter\/[^"]+"\}\n$/)

        const source = join(directory, files[0])
        const filledIn = Object.entries(stubs[language]).reduce(
          (text, [placeholder, code]) => text.replace(placeholder, code),
          readFileSync(source, 'utf8'),
        )
        writeFileSync(source, filledIn)
        await compile()

        const timeout = event('Timeout')
        const crashed = await send(
          init('PreVote'),
          init(),
          timeout,
          timeout,
          { reset: true },
          event('Restart'),
          timeout,
        )
        t.deepEqual(responses(crashed.stdout), [
          { refused: 'PreVote is not implemented' },
          READY,
          stepIn(language),
          stepIn(language),
          READY,
        ])
        t.not(crashed.status, 0)
        t.regex(crashed.output, /bug in Raft/)
        t.regex(crashed.output, /\bstep\b/, 'the stack trace must include the caller')

        const unfinished = await send(init(), event('AppendEntries'))
        t.regex(unfinished.stdout, /\n"?STUB"?\n$/)
        t.regex(unfinished.output, /fill in (server_)?heartbeat in raft-adapter/)
      }),
  )
