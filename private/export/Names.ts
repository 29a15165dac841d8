/** Finds words in identifiers as well as in prose. */

/** Turns `SplitBrain` and `split_brain` into separate words. */
export const splitIdentifiers = (text: string): string =>
  text.replace(/_|(?<=[a-z])(?=[A-Z])/g, ' ')

/** Returns a pattern for the spellings of a name, such as `raft-rs`, `raft_rs` and `RaftRs`. */
export const spellingsOf = (name: string): string =>
  name.replace(/(?<=\w)(?=\w)/g, '[-_]?').replace(/(?<=\w)[-/](?=\w)/g, '[-_/ ]?')

const isInsideWord = (text: string, offset: number): boolean =>
  offset > 0 && /^([A-Za-z][a-z]|[A-Z]{2}(?![a-z]))/.test(text.slice(offset - 1, offset + 2))

/** Returns the matches that are whole words, such as "Ratis" in `onRatisRead` but not in "gratis". */
export const matchWords = (text: string, pattern: RegExp): readonly RegExpExecArray[] =>
  [...text.matchAll(pattern)].filter(
    ({ 0: found, index }) =>
      !isInsideWord(text, index) && !isInsideWord(text, index + found.length),
  )
