/**
 * Stands in for ava while a batch loads. ava requires all tests of a worker to be declared in one
 * tick, so this module collects the declarations, and `runBatch` passes them on together.
 */
import ava, { type Implementation, type Macro } from 'ava'

type TestBody = Implementation<unknown[]> | Macro<unknown[]>

interface DeferredTest {
  /** True if `slowTest` of `test/Sweep.ts` has declared the test. */
  readonly isSlow: boolean
  /** Passes the test to ava, with `prefix` before its title. The test calls `onStart` when it starts. */
  readonly declare: (prefix: string, onStart: () => void) => void
}

/** The tests that have been declared but not yet taken by `runBatch`. */
export const deferredTests: DeferredTest[] = []

/** The hooks that have been declared. Each hook applies to the whole batch. */
export const deferredHooks: (() => void)[] = []

const deferTest =
  (declare: (title: string, body: Implementation<[]>) => void) =>
  (title: string, body: TestBody, ...args: unknown[]): void => {
    const macro: Macro<unknown[]> = typeof body === 'function' ? { exec: body } : body
    deferredTests.push({
      isSlow: 'isSlow' in macro,
      declare: (prefix, onStart) =>
        declare(prefix + (macro.title?.(title, ...args) ?? title), (t) => {
          onStart()
          return macro.exec(t, ...args)
        }),
    })
  }

const deferHook =
  (declare: (body: Implementation<[]>) => void) =>
  (body: Implementation<[]>): void => {
    deferredHooks.push(() => declare(body))
  }

/**
 * The part of ava's interface that the quick tests use. Every test is serial, because a test that
 * waits for I/O would otherwise also wait for the computations of all other files.
 */
const test = Object.assign(deferTest(ava.serial), {
  serial: deferTest(ava.serial),
  skip: deferTest(ava.serial.skip),
  macro: ava.macro,
  beforeEach: deferHook(ava.beforeEach),
  afterEach: { always: deferHook(ava.afterEach.always) },
  after: { always: deferHook(ava.after.always) },
})

export { test as default }
