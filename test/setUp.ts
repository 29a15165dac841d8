/** Runs before each test file, so that tests use the same V8 flags as the program. */
import { setV8Flags } from '../src/cli/v8Flags.ts'

setV8Flags()
