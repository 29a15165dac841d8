import test from 'ava'
import { difference } from '../../../scripts/pages/Difference.ts'

const linesOf = (text: string): string => text.trim().replace(/^ {4}/gm, '')

test('lines that come and go are marked, and not those that are wider or close otherwise', (t) => {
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
    difference(before, after),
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

test('of many lines that stay, those next to a change are shown, and the first', (t) => {
  const before = 'A ==\na\nb\nc\nd\ne\nf\ng\nh'
  t.is(difference(before, before.replace('f', 'x')), ' A ==\n   …\n d\n e\n-f\n+x\n g\n h')
})
