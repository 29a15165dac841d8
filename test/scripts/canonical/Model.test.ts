import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { readRaftTla } from '../../../scripts/canonical/Model.ts'

test('a clone must have the expected version of raft.tla', (t) => {
  const clone = mkdtempSync(join(tmpdir(), 'raft-tla-'))
  t.teardown(() => rmSync(clone, { recursive: true }))
  t.throws(() => readRaftTla(clone), { message: /raft\.tla: no such file\. Clone / })
  writeFileSync(join(clone, 'raft.tla'), '---- MODULE raft ----\n====\n')
  t.throws(() => readRaftTla(clone), { message: /raft\.tla: not the expected version\. Clone / })
})
