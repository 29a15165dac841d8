/**
 * Rewrites Markdown links for the site. Links to scenarios open the playground, links to the local
 * site stay within the site, and other links to files that are not pages go to GitHub.
 */
import { dirname, join, normalize } from 'node:path'

/** The address at which `npm run site -- dev` serves the site. */
export const LOCAL_SITE = 'http://localhost:5173'

/** Returns the GitHub URL of the commit being built, or undefined outside GitHub Actions. */
export const repositoryUrl = (environment: NodeJS.ProcessEnv): string | undefined => {
  const { GITHUB_SERVER_URL: host, GITHUB_REPOSITORY: name, GITHUB_SHA: commit } = environment
  return host && name && commit ? `${host}/${name}/blob/${commit}` : undefined
}

/**
 * Returns a link's target on the site. Returns undefined for a link to a source file if `sources`,
 * the repository URL, is undefined.
 *
 * @param page the path of the page that contains the link, relative to `docs`
 */
export const hrefOf = (
  sources: string | undefined,
  page: string,
  link: string,
): string | undefined => {
  if (link.startsWith(`${LOCAL_SITE}/`)) return link.slice(LOCAL_SITE.length)
  if (/^([a-z]+:|#|\/)/i.test(link)) return link
  const path = normalize(join('docs', dirname(page), link))
  const [, scenario, step = ''] =
    /^traces\/scenarios\/(.+)\.scenario(?:\?step=(\d+:\w+)#L\d+)?$/.exec(path) ?? []
  if (scenario !== undefined) return `/learn/playground#${scenario}${step && `@${step}`}`
  if (/^docs\/(?!(site|adr|basic)(\/|$))/.test(path)) return link.replace('README.md', 'index.md')
  return sources && `${sources}/${path}`
}

/** Returns a heading's anchor by GitHub's rules, so that links work on GitHub and the site. */
export const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replace(/ /g, '-')
