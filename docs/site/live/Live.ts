/** What the page of `npm run demo -- cluster` is told, several times a second. */
import type { Face } from '../playground/Picture.ts'

export interface Live {
  readonly faces: readonly (readonly [id: string, face: Face])[]
  /** Of `check --follow`: whether it has found nothing wrong, and its last word. */
  readonly holds: boolean
  readonly says: string
}
