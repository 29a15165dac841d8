/**
 * V8's defaults suit long-running programs. These flags tune it for a command that runs for a few
 * seconds.
 */
import { setFlagsFromString } from 'node:v8'

const V8_FLAGS = [
  // Limit inlining, or each compiled action gets its own optimized copy of much of the evaluator.
  '--max-inlined-bytecode-size-cumulative=200',
  // A batch of lines can outlive a minor collection. V8 would then allocate all later ones in the old generation.
  '--no-allocation-site-pretenuring',
  // Delay optimizing the WebAssembly parser. Optimization takes longer than parsing a small module,
  // and the process waits for it to finish before exiting.
  '--wasm-tiering-budget=2000000000',
]

/**
 * Sets the flags for all threads. Call it after `loadBundle`, because V8 rejects a code cache that
 * was created with different flags.
 */
export const setV8Flags = (): void => {
  for (const flag of V8_FLAGS) setFlagsFromString(flag)
}
