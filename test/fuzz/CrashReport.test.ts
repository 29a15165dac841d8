import test from 'ava'
import { crashSignature, findCrashReport } from '../../src/fuzz/CrashReport.ts'

/** In each output, 5 is a value of the run, and 12 is the line of the bug. */
const OUTPUTS = {
  Go: 'panic: tocommit(5) is out of range [lastIndex(5)]\n\nraft.commitTo(0x5a)\n\t/src/log.go:12 +0x1d',
  Rust: "thread 'main' (5) panicked at src/raft.rs:12:9:\nindex 5 is out of range",
  C: "adapter: raft.c:12: append: Assertion `n > 0' failed.\nAborted",
  'C++ with AddressSanitizer': [
    '  what():  index 5 is out of range',
    '==5==ERROR: AddressSanitizer: ABRT on unknown address 0x5',
    '    #0 0x5 in abort stdlib/abort.c:79',
    '    #1 0x5 in term_at(unsigned long) src/server.cxx:12',
    'SUMMARY: AddressSanitizer: ABRT stdlib/abort.c:79 in abort',
  ].join('\n'),
  Java: 'Exception in thread "main" java.lang.IllegalStateException: term 5\n\tat a.Error(Log.java:12)',
  Python: 'Traceback (most recent call last):\n  File "raft.py", line 12, in step\nKeyError: 5',
}

for (const [language, output] of Object.entries(OUTPUTS))
  test(`a crash in ${language} is identified by its position, and not by its values or the log`, (t) => {
    const signature = crashSignature(output, 'exited')
    const logged = `Error: an earlier warning\n${output.replaceAll('5', '71')}\n`
    t.is(crashSignature(logged, 'exited'), signature)
    t.not(crashSignature(output.replace('12', '13'), 'exited'), signature)
    t.is(findCrashReport(logged)?.length, output.split('\n').length)
  })

test('a crash without a report is identified by its circumstances and its last line', (t) => {
  const signature = crashSignature('bad index 5\n', 'exited in Restart')
  t.is(crashSignature('started\nbad index 7\n', 'exited in Restart'), signature)
  t.is(crashSignature('bad index 0f8e-41c2-9bd1\n', 'exited in Restart'), signature)
  t.not(crashSignature('bad term 5\n', 'exited in Restart'), signature)
  t.not(crashSignature('bad index 5\n', 'exited in Timeout'), signature)
})
