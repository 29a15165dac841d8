/** Removes the lines that tell a reader of plain Markdown how to open the site. */
export const withoutMarkdownOnly = (page: string): string =>
  page.replace(/^.*<!-- markdown only -->$/gm, '')
