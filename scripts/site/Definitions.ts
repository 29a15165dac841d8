/**
 * Finds the definitions of the names that the tool prints, so that the site's search can rank each
 * one first. A definition is a table row or a list item that begins with the name as code.
 */
import { SAFE_DEVIATIONS } from '../../src/check/principles/Deviations.ts'
import { SAFETY_RULE_NAMES } from '../../src/safety/Rules.ts'
import { SITUATIONS } from '../../src/safety/situations/Situations.ts'

/** The names in each catalog, keyed by the page in `docs` that defines them. */
const CATALOGS: Readonly<Record<string, readonly string[]>> = {
  'reference/safety-rules.md': SAFETY_RULE_NAMES,
  'reference/deviations.md': Object.keys(SAFE_DEVIATIONS),
  'reference/situations.md': SITUATIONS,
}

const DEFINITION = /<(?:tr(?=>\s*<td><code>([\w-]+)<\/code><\/td>)|li(?=><strong><code>([\w-]+)<))/g

/**
 * Gives the first definition of each name on a catalog's page the ID `name-NAME`. This includes the
 * other names that the page defines, such as the causes of unexplained deviations. Returns the HTML
 * of any other page unchanged.
 *
 * @throws Error if the page lacks a name of its catalog
 */
export const markDefinitions = (page: string, html: string): string => {
  const catalog = CATALOGS[page]
  if (catalog === undefined) return html
  const defined = new Set<string>()
  // The page of situations, for example, also has a row for each safety rule that needs one.
  const foreign = Object.values(CATALOGS).flatMap((names) => (names === catalog ? [] : names))
  const marked = html.replace(DEFINITION, (tag, inRow?: string, inItem?: string) => {
    const name = inRow ?? inItem ?? ''
    if (defined.has(name) || foreign.includes(name)) return tag
    defined.add(name)
    return `${tag} id="name-${name}"`
  })
  const missing = catalog.filter((name) => !defined.has(name))
  if (missing.length > 0)
    throw new Error(`docs/${page} does not define ${missing.join(', ')}; add a row for each name`)
  return marked
}
