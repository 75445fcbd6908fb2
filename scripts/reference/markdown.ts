/** The parts that all generated pages share. */

export function pageOf(title: string, source: string, parts: readonly string[]): string {
  return `# ${title}\n\n<!-- \`npm run reference\` writes this page from ${source}. -->\n\n${parts.join('\n\n')}\n`
}

/** Comments link to the docs from the repository's root. Outside code, `<` would begin a tag. */
export function tableOf(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  const cell = (text: string) =>
    text
      .replaceAll(/\s+/g, ' ')
      .replaceAll('](docs/', '](../')
      .replaceAll('](PROTOCOL', '](../../PROTOCOL')
      .replaceAll(/`[^`]*`|</g, (part) => (part === '<' ? '&lt;' : part))
      .replaceAll('|', '\\|')
      .trim()
  const line = (cells: readonly string[]) => `| ${cells.map(cell).join(' | ')} |`
  return [line(headings), `|${'---|'.repeat(headings.length)}`, ...rows.map(line)].join('\n')
}

export const code = (text: string) => `\`${text}\``
