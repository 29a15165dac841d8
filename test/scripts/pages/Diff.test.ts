import test from 'ava'
import { diffLines } from '../../../scripts/pages/Diff.ts'

const linesOf = (text: string): string => text.trim().replace(/^ {4}/gm, '')

test('the diff marks added and removed lines, and ignores alignment and closing brackets', (t) => {
  const before = linesOf(`
    Send(m) ==
      /\\ a  |-> 1,
         b  |-> 2])
      /\\ UNCHANGED x`)
  const after = linesOf(`
    Send(m) ==
      /\\ a   |-> 1,
         b   |-> 2,
         new |-> 3])
      /\\ UNCHANGED y`)
  t.is(
    diffLines(before, after),
    [
      ' Send(m) ==',
      '   /\\ a   |-> 1,',
      '      b   |-> 2,',
      '-  /\\ UNCHANGED x',
      '+     new |-> 3])',
      '+  /\\ UNCHANGED y',
    ].join('\n'),
  )
})

test('the diff omits unchanged lines except for the first line and the context of a change', (t) => {
  const before = 'A ==\na\nb\nc\nd\ne\nf\ng\nh'
  t.is(diffLines(before, before.replace('f', 'x')), ' A ==\n   …\n d\n e\n-f\n+x\n g\n h')
})
