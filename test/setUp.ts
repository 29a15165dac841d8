/** Runs before each test file, so that tests use the program's V8 flags. */
import { setV8Flags } from '../src/cli/V8Flags.ts'

setV8Flags()
