/** Builds and runs each adapter skeleton with the commands that `init --adapter` prints. */
import { copyFileSync, cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import test from 'ava'
import { run, withTemporaryDirectory } from '../../scripts/running/Process.ts'
import { SKELETON_DIRECTORY, skeletons, type Skeleton } from '../../src/cli/skeletons.ts'

type Language = keyof typeof skeletons

const nodeStub = {
  'FILLED_IN = false': 'FILLED_IN = true',
  "stub('timeout')":
    "{ console.log('log'); _host.startTimer('election'); if (_host.mayWrite()) _host.send({ dest: 's2' }); _host.reportResult('x', true); _host.reportResult('y', false); _host.reportValue('z', null); _host.reportUnknown('u') }",
  "stub('restart')": '{}',
  "stub('state')": '({ currentTerm: _host.term })',
  "stub('clientRequest')": `
      {
      if (_command === 'send') _host.send({})
      if (_command === 'write') _host.mayWrite()
      if (_command === 'timer') _host.startTimer('election')
      if (_command === 'typo') _host.startTimer('typo')
      if (_command === 'state') _host.term = 1
      return false }`,
  "stub('commands')": "['x']",
  "stub('takeSnapshot')": "{ throw new Error('bug in Raft') }",
  "stub('addServer')": "_server === 's2'",
}

/**
 * The replacements that fill in a skeleton with a stub. On a timeout, the stub logs, starts its election
 * timer, writes, sends a message and reports four results. It accepts AddServer, throws on TakeSnapshot, and leaves the
 * heartbeat unfilled. It rejects each command, after the effect that the command names.
 */
const stubs: Readonly<Record<Language, Readonly<Record<string, string>>>> = {
  c: {
    'FILLED_IN = false': 'FILLED_IN = true',
    'adapter_stub("server_create")': 'return calloc(1, sizeof(struct server))',
    'adapter_stub("server_destroy")': 'free(s)',
    'adapter_stub("server_timeout")':
      'puts("log"); start_timer(1, ELECTION_TIMER); if (adapter_may_write()) adapter_send("TimeoutNowRequest", 1, 2, 3); adapter_report_result("x", true); adapter_report_result("y", false); adapter_report_value("z", NULL); adapter_report_unknown("u")',
    'adapter_stub("server_restart")': '',
    'adapter_stub("server_state")': 'if (s->id) rjson_add_int(state, "currentTerm", 1)',
    'adapter_stub("server_client_request")': `
      if (strcmp(command, "send") == 0) adapter_send("", 1, 2, 3);
      if (strcmp(command, "write") == 0) adapter_may_write();
      if (strcmp(command, "timer") == 0) start_timer(1, ELECTION_TIMER);
      if (strcmp(command, "typo") == 0) start_timer(0, ELECTION_TIMER);
      if (strcmp(command, "state") == 0) s->id = 1;
      return false`,
    'adapter_stub("server_commands")': 'rjson_add_string(commands, NULL, "x")',
    'adapter_stub("server_take_snapshot")': 'printf("bug in Raft"); abort()',
    'adapter_stub("server_add_server")': 'return id == 2',
  },
  go: {
    'filledIn = false': 'filledIn = true',
    'server struct{}': 'server struct{ *host; changed bool }',
    'stub("newServer")': 'return &server{host: h}',
    'stub("timeout")':
      'fmt.Println("log"); s.StartTimer("election"); if s.MayWrite() { s.Send(object{"dest": "s2"}) }; s.ReportResult("x", true); s.ReportResult("y", false); s.ReportValue("z", nil); s.ReportUnknown("u")',
    'stub("restart")': '',
    'stub("state")': 'if s.changed { return object{"currentTerm": 1} }',
    'stub("clientRequest")': `
      if command == "send" { s.Send(nil) }
      if command == "write" { s.MayWrite() }
      if command == "timer" { s.StartTimer("election") }
      if command == "typo" { s.StartTimer("typo") }
      if command == "state" { s.changed = true }
      return false`,
    'stub("commands")': 'return []string{"x"}',
    'stub("takeSnapshot")': 'panic("bug in Raft")',
    'stub("addServer")': 'return id == "s2"',
  },
  java: {
    'FILLED_IN = false': 'FILLED_IN = true',
    'throw stub("Server");': 'this.host = host; } Host host; boolean changed; {',
    'throw stub("timeout")':
      'System.out.println("log"); host.startTimer("election"); if (host.mayWrite()) host.send(Map.of("dest", "s2")); host.reportResult("x", true); host.reportResult("y", false); host.reportValue("z", null); host.reportUnknown("u")',
    'throw stub("restart")': '',
    'throw stub("state")': 'return changed ? Map.of("currentTerm", 1) : Map.of()',
    'throw stub("clientRequest")': `
      if (command.equals("send")) host.send(Map.of());
      if (command.equals("write")) host.mayWrite();
      if (command.equals("timer")) host.startTimer("election");
      if (command.equals("typo")) host.startTimer("typo");
      if (command.equals("state")) changed = true;
      return false`,
    'throw stub("commands")': 'return List.of("x")',
    'stub("takeSnapshot")': 'new Exception("bug in Raft")',
    'throw stub("addServer")': 'return id.equals("s2")',
  },
  python: {
    'FILLED_IN = False': 'FILLED_IN = True',
    'stub("__init__")': 'self.host, self.variables = host, {}',
    'stub("timeout")':
      'print("log"); self.host.start_timer("election"); self.host.may_write() and self.host.send({"dest": "s2"}); self.host.report_result("x", True); self.host.report_result("y", False); self.host.report_value("z", None); self.host.report_unknown("u")',
    'stub("restart")': 'pass',
    'stub("state")': 'self.variables',
    'return stub("client_request")': `
        if command == "send": self.host.send({})
        if command == "write": self.host.may_write()
        if command == "timer": self.host.start_timer("election")
        if command == "typo": self.host.start_timer("typo")
        if command == "state": self.variables["currentTerm"] = 1
        return False`,
    'stub("commands")': '["x"]',
    'return stub("take_snapshot")': 'raise Exception("bug in Raft")',
    'stub("add_server")': 'server_id == "s2"',
  },
  rust: {
    'bool = false': 'bool = true',
    'struct Server {}': 'struct Server(Host, Value);',
    'stub("new")': 'Server(_host, json!({}))',
    'stub("timeout")':
      'self.0.start_timer("election"); if self.0.may_write() { self.0.send(json!({"dest": "s2"})) } self.0.report_result("x", true); self.0.report_result("y", false); self.0.report_value("z", None); self.0.report_unknown("u")',
    'stub("restart")': '',
    'stub("state")': 'self.1.clone()',
    'stub("client_request")': `
      if _command == "send" { self.0.send(json!({})); }
      if _command == "write" { self.0.may_write(); }
      if _command == "timer" { self.0.start_timer("election"); }
      if _command == "typo" { self.0.start_timer("typo"); }
      if _command == "state" { self.1 = json!({"currentTerm": 1}); }
      false`,
    'stub("commands")': 'vec!["x".into()]',
    'stub("take_snapshot")': 'panic!("bug in Raft")',
    'stub("add_server")': '_id == "s2"',
  },
  javascript: nodeStub,
  typescript: nodeStub,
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
  return skeletons[language]
}

const fillIn = (source: string, replacements: Readonly<Record<string, string>>): void => {
  const filledIn = Object.entries(replacements).reduce(
    (text, [placeholder, code]) => text.replace(placeholder, code),
    readFileSync(source, 'utf8'),
  )
  writeFileSync(source, filledIn)
}

const init = (...options: readonly string[]) => ({ init: { servers: ['s1', 's2'], options } })
const event = (action: string, fields: object = {}) => ({
  event: { server: 's1', action, ...fields },
})

const MISUSES = {
  send: /ClientRequest returned false, but the server sent a message/,
  write: /but the server wrote to storage/,
  timer: /but the server started a timer/,
  state: /but the server changed its state/,
  typo: /typo is not a timer|a timer has an unknown server ID/,
}

const READY = {
  ready: true,
  does: [
    'UpdateTerm',
    'BecomeLeader',
    'AdvanceCommitIndex',
    'ApplyEntry',
    'RequestVote',
    'AppendEntries',
    'RequestPreVote',
    'BecomeCandidate',
    'LeaderContactLapsed',
    'InstallSnapshot',
    'AppendNewConfiguration',
    'StepDown',
  ],
  options: [],
  mayDecline: ['AddLearner', 'RemoveLearner'],
  can: ['crash'],
}

const RESULTS = { succeeded: ['x', { command: 'z', value: null }], failed: ['y'], unknown: ['u'] }

/** Returns the response to a timeout, without its results. In C, every message has the four common fields. */
const stepIn = (language: Language) => ({
  state: {},
  timers: ['election'],
  electionTimerReset: true,
  digest: '["x"]',
  executed: 'x',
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

        fillIn(join(directory, files[0]), stubs[language])
        await compile()

        const timeout = event('Timeout')
        const crashed = await send(
          init('PreVote'),
          init(),
          timeout,
          event('AddServer', { args: { j: 's2' } }),
          event('AddLearner', { args: { j: 's2' } }),
          event('Timeout', { crash: 1 }),
          event('Timeout', { crash: 2 }),
          event('BecomePreCandidate'),
          { reset: true },
          event('TakeSnapshot'),
          timeout,
        )
        t.deepEqual(responses(crashed.stdout), [
          { refused: 'PreVote is not implemented' },
          READY,
          { ...stepIn(language), results: RESULTS },
          { ...stepIn(language), sent: [], electionTimerReset: false },
          { refused: 'the server rejected the request' },
          { ...stepIn(language), sent: [], timers: [] },
          { ...stepIn(language), timers: [] },
          { ...stepIn(language), results: RESULTS },
          READY,
        ])
        t.not(crashed.status, 0)
        t.regex(crashed.output, /bug in Raft/)
        t.regex(crashed.output, /\bstep\b/, 'the stack trace must include the caller')

        const unfinished = await send(init(), event('AppendEntries'))
        t.regex(unfinished.stdout, /\n"?STUB"?\n$/)
        t.regex(unfinished.output, /fill in (server_)?heartbeat in raft-adapter/)

        for (const [v, expected] of Object.entries(MISUSES)) {
          const { status, stdout } = await send(init(), event('ClientRequest', { args: { v } }))
          t.is(status, 2)
          t.regex(stdout, /\n"?MISUSE: .+\."?\n$/)
          t.regex(stdout, expected)
        }
      }),
  )

test.serial('an entry of the Go skeleton is a no-op only if it says so, in both directions', (t) =>
  withTemporaryDirectory(async (root) => {
    const directory = join(root, SKELETON_DIRECTORY)
    const { files, build = 'true', start } = install('go', directory)
    const source = join(directory, files[0])
    const log = '[]entry{{Term: 1, NoOp: true}, {Term: 1}}'
    fillIn(source, {
      ...stubs.go,
      'stub("state")': `return object{"log": ${log}}`,
      'stub("receive")': 's.Send(object{"entries": m.Entries})',
    })
    const entries = [
      { term: 1, value: null },
      { term: 1 },
      { term: 1, value: 'null' },
      { term: 1, configuration: { voters: ['s1'] } },
    ]
    const requests = [init(), event('HandleAppendEntriesRequest', { message: { entries } })]
    const { status, stdout, output } = await run(
      'sh',
      ['-c', `cd '${root}' && ${build} && ${start}`],
      requests.map((request) => `${JSON.stringify(request)}\n`).join(''),
    )
    t.is(status, 0, output)
    const { state, sent } = JSON.parse(stdout.split('\n')[1] ?? '') as Record<string, unknown>
    t.deepEqual([state, sent], [{ log: entries.slice(0, 2) }, [{ entries }]])
  }),
)
