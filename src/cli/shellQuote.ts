/** Quotes an argument for a POSIX shell, unless it has only harmless characters. */
export const shellQuote = (argument: string): string =>
  /^[\w./,:=@-]+$/.test(argument) ? argument : `'${argument.replaceAll("'", String.raw`'\''`)}'`
