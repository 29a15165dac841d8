import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import { element } from '../../src/report/Markup.ts'

test('elements can be nested, and undefined or false attributes are omitted', (t) => {
  const inner = element('b', { class: undefined, id: 'x', hidden: false, open: true }, 'bold')
  t.is(element('p', {}, 'a ', inner).markup, '<p>a <b id="x" open="">bold</b></p>')
  t.is(element('input', { type: 'radio' }).markup, '<input type="radio">')
})

testProp(
  'strings cannot inject markup into an element or an attribute',
  [fc.string({ unit: 'binary' }), fc.constantFrom('<', '>', '"', "'", '</b>', '<!--', '\u0000')],
  (t, text, evil) => {
    const { markup } = element('b', { title: text + evil }, evil + text)
    t.regex(markup, /^<b title="[^<>"'\0]*">[^<>"'\0]*<\/b>$/)
  },
)
