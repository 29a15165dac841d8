/** What `check --json` says of a run, as far as it is read here. */
import type { Bug } from './Peer.ts'

export interface Verdict {
  readonly file: string
  readonly verdict: string
  readonly events: number
  /** Where and why it diverges. */
  readonly divergence?: object
  readonly differences: { readonly kinds: readonly { readonly kind: string }[] }
  readonly coverage: { readonly actions: Readonly<Record<string, number>> }
}

export const explains = ({ shows }: Bug, finding: object): boolean =>
  shows?.test(JSON.stringify(finding)) === true

/** What is accepted, or stands before a promise is broken, shows a bug too. */
export const isShownBy = (bug: Bug, { divergence = {}, differences }: Verdict): boolean =>
  [divergence, ...differences.kinds].some((finding) => explains(bug, finding))
