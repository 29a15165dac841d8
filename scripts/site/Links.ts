/**
 * Links of the pages as the site needs them: those that lead out of `docs` go to the code host, but a scenario
 * or a counterexample is played.
 */
import { dirname, join, normalize } from 'node:path'

/** Where the sources of this very site can be read; GitHub says so to what it runs. */
export const sourcesAt = (environment: NodeJS.ProcessEnv): string | undefined => {
  const { GITHUB_SERVER_URL: host, GITHUB_REPOSITORY: name, GITHUB_SHA: commit } = environment
  return host && name && commit ? `${host}/${name}/blob/${commit}` : undefined
}

/**
 * @param page the path in `docs` of the page that links
 * @returns the address on the code host, if there is one; that on the site if it stays within the pages
 */
export const hrefOf = (
  sources: string | undefined,
  page: string,
  link: string,
): string | undefined => {
  if (/^([a-z]+:|#|\/)/i.test(link)) return link
  const path = normalize(join('docs', dirname(page), link))
  const [, scenario] = /^traces\/(.+)\.scenario$/.exec(path) ?? []
  if (scenario !== undefined) return `/Playground#${scenario}`
  const [, mutant] = /^docs\/site\/counterexamples\/(\w+)\.ndjson$/.exec(path) ?? []
  if (mutant !== undefined) return `/Playground#break/${mutant}`
  if (/^docs\/(?!site\/|basic(\/|$))/.test(path)) return link.replace('README.md', 'index.md')
  return sources && `${sources}/${path}`
}

/** As a code host makes it of a heading, so that one link does for both. */
export const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replace(/ /g, '-')
