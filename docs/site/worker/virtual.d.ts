/** The module that `.vitepress/specializedRaft.js` generates. */
declare module 'virtual:specialized-raft' {
  /** Lazy loaders for the JSON of each `SpecializedRaft`, keyed by `specializedFileOf`. */
  export const specializedFiles: Readonly<Record<string, () => Promise<{ readonly json: string }>>>
}
