/** Lists the commands and the server's flags, from the tables behind `--help`. */
import { SETTINGS_GROUPS } from '../../server/src/settings/settings-table.ts'
import { helpOf } from '../../tickmesh/src/cli/help.ts'
import { code, pageOf, tableOf } from './markdown.ts'

const INTRO = `These are the flags of \`tickmesh start\`, each with its option of \`serve\`. Each has a variable, such as \`TICKMESH_PUBLIC_URL\` for \`--public-url\`. [Settings](../operations/settings.md) says which wins.`

export function flagsPage(): string {
  const groups = SETTINGS_GROUPS.map(({ title, settings }) => {
    const rows = Object.entries(settings).map(([option, { flag, about, usual, variable, file }]) => {
      const others = [variable, file && `--${file}`].flatMap((name) => (name ? [code(name)] : []))
      const meaning = usual === undefined ? about : `${about}; by default ${usual}`
      return [[code(`--${flag}`), ...others].join(', '), code(option), meaning]
    })
    return `### ${title}\n\n${tableOf(['flag', 'option', 'meaning'], rows)}`
  })
  const commands = helpOf('help').split('\n').slice(2).join('\n').replaceAll(/^ {2}/gm, '').trimEnd()
  const parts = ['## Commands', `\`\`\`text\n${commands}\n\`\`\``, '## The server', INTRO, ...groups]
  return pageOf('Commands and flags', 'the texts of `--help`', parts)
}
