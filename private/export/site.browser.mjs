/** Searches every file of the built site, including its scripts and its search index. */
import test from 'ava'
import {
  PUBLIC_AS_UNDISCLOSED,
  undisclosedDetailsIn,
} from '../../build/private/export/Disclosure.js'
import { BUILT } from '../../test/browser/site.mjs'

test('the site has no details of an undisclosed bug', (t) => {
  t.deepEqual(undisclosedDetailsIn(BUILT), [])
})

test('the same search finds the public bugs in their page, its script and the search index', (t) => {
  const found = undisclosedDetailsIn(BUILT, PUBLIC_AS_UNDISCLOSED).join('\n')
  for (const file of [/bugs-found\.html:/, /bugs-found\.md\.\S+\.js:/, /localSearchIndex/])
    t.regex(found, file)
})
