/** Quotes an argument for a POSIX shell, unless it has only harmless characters. */
export const shellQuote = (argument: string): string =>
  /^[\w./,:=@-]+$/.test(argument) ? argument : `'${argument.replaceAll("'", String.raw`'\''`)}'`

/** Quotes a path for a command that the user may run, so that it cannot be taken for an option. */
export const quotePath = (path: string): string =>
  shellQuote(path.startsWith('-') ? `./${path}` : path)
