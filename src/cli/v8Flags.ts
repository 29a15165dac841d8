/** V8 optimises as for a program that runs for hours. Ours runs for seconds (docs/adr/0023-start-up.md). */
import { setFlagsFromString } from 'node:v8'

const V8_FLAGS = [
  // The code of each action would get its own optimised copy of much of the engine.
  '--max-inlined-bytecode-size-cumulative=200',
  // To optimise the parser takes longer than to parse a small module, and the process waits for it.
  '--wasm-tiering-budget=2000000000',
]

/** For all threads. Behind `loadBundle`: V8 takes compiled code only under the flags that it was made with. */
export const setV8Flags = (): void => {
  for (const flag of V8_FLAGS) setFlagsFromString(flag)
}
