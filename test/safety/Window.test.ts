import test from 'ava'
import { createWindow } from '../../src/safety/Window.ts'

test('a window retains at least its size and at most twice its size', (t) => {
  const window = createWindow<number, string>(3)
  for (let key = 0; key < 20; key++) {
    window.set(key, `v${key}`)
    for (let recent = Math.max(0, key - 2); recent <= key; recent++)
      t.is(window.get(recent), `v${recent}`)
    t.is(window.get(key - 6), undefined)
  }
})

test('a window returns the latest value of a key', (t) => {
  const window = createWindow<string, number>(2)
  for (const [value, key] of ['a', 'b', 'c', 'a'].entries()) window.set(key, value)
  t.is(window.get('a'), 3)
})
