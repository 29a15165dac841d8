import test from 'ava'
import { createWindow } from '../../src/safety/Window.ts'

test('a window retains at least its size and at most twice its size', (t) => {
  const window = createWindow<string>(3)
  for (let key = 0; key < 20; key++) {
    window.set(key, `v${key}`)
    for (let recent = Math.max(0, key - 2); recent <= key; recent++)
      t.is(window.get(recent), `v${recent}`)
    t.is(window.get(key - 6), undefined)
    t.is(window.forgottenThrough(), key - window.entries().length)
  }
})

test('a window returns the latest value of a key', (t) => {
  const window = createWindow<number>(2)
  for (const [value, key] of [1, 2, 3, 1].entries()) window.set(key, value)
  t.is(window.get(1), 3)
})
