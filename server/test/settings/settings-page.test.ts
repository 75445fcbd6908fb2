/** Compares the tables of docs/operations/settings.md with the table in the code. */
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { SETTINGS_GROUPS, type Setting } from '../../src/settings/settings-table.ts'

const page = readFileSync(new URL('../../../docs/operations/settings.md', import.meta.url), 'utf8')

/** If a test fails, copy the expected lines into the page. */
function row(option: string, { flag, kind, about, usual = '' }: Setting): string {
  const value = kind.shape === '' ? '' : ` ${kind.shape.replaceAll('|', '\\|')}`
  return `| \`--${flag}${value}\` | \`${option}\` | ${about} | ${usual} |`.replace(' |  |', ' | |')
}

it.each(SETTINGS_GROUPS)('docs/operations/settings.md describes all flags of "$title"', ({ title, settings }) => {
  const [, section = ''] = page.split(`\n### ${title}\n`)
  const [table = ''] = section.split('\n### ')
  const rows = table.split('\n').filter((line) => line.startsWith('| `--'))
  expect(rows.join('\n')).toBe(
    Object.entries(settings)
      .map(([option, setting]) => row(option, setting))
      .join('\n'),
  )
})

it('docs/operations/settings.md says which flags read a secret from a file', () => {
  const files = SETTINGS_GROUPS.flatMap(({ settings }) => Object.values(settings).flatMap(({ file }) => file ?? []))
  for (const flag of files) expect(page).toContain(`\`--${flag}\``)
})
