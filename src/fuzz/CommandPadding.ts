/**
 * The search pads some of its commands. If all had one size, a limit in bytes would act like a limit in entries,
 * and no run would show a batch that skips a large entry and continues with a small one.
 */

/** The length of the longest command, in ASCII characters. */
export const MAX_COMMAND_LENGTH = 60

/** The lengths of consecutive commands. A command that is already longer gets no padding. */
const LENGTHS = [0, MAX_COMMAND_LENGTH, 0, 0, MAX_COMMAND_LENGTH / 2, 0, MAX_COMMAND_LENGTH]

/** Returns the nth command of a random run, such as `v1_____` or `v2`. */
export const nthCommand = (n: number): string =>
  `v${n}`.padEnd(LENGTHS[n % LENGTHS.length] ?? 0, '_')

/** Returns a command of the search without its padding, and any other string as it is. */
export const withoutPadding = (command: string): string => command.replace(/^(v\d+)_+$/, '$1')
