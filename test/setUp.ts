/** Before each file of tests: they run as the program does. */
import { setV8Flags } from '../src/cli/v8Flags.ts'

setV8Flags()
