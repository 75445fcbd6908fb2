/** Lists the options of the main functions, each with the first paragraph of its doc comment. */
import { SETTINGS_GROUPS } from '../../server/src/settings/settings-table.ts'
import { readEntries } from '../checks/exported-names.ts'
import { declaredOptions } from '../checks/known-options.ts'
import { code, pageOf, tableOf } from './markdown.ts'

/** Each heading, with its place in the table of known options. */
const PLACES: Readonly<Record<string, string>> = {
  defineGame: 'defineGame',
  'An entity type': 'defineGame>entities>*',
  interest: 'defineRules>interest',
  upgrade: 'defineRules>upgrade',
  join: 'join',
  lobby: 'lobby',
  serve: 'serve',
  'serve: lobby': 'serve>lobby',
  'serve: a queue': 'serve>lobby>queues>*',
  'serve: cluster': 'serve>cluster',
  testMatch: 'testMatch',
}

const INTRO = `Your editor shows each option's whole comment. [The manual](../manual/rules.md) has the hooks and options of \`defineRules\`. Most options of \`serve\` also have [a flag](flags.md), and stand only there.`

export function optionsPage(root: string): string {
  const flagged = SETTINGS_GROUPS.flatMap(({ settings }) => Object.keys(settings).map((path) => `serve.${path}`))
  const hasFlag = (path: string) => flagged.some((one) => `${one}.`.startsWith(`${path}.`))
  const sections = readEntries(root, (checker, modules) => {
    const declared = declaredOptions(checker, modules.values())
    return Object.entries(PLACES).map(([heading, place]) => {
      const rows = new Map<string, string>()
      for (const option of declared.get(place) ?? []) {
        const isInternal = option.getJsDocTags(checker).some(({ name }) => name === 'internal')
        if (isInternal || hasFlag(`${place.replaceAll('>', '.')}.${option.name}`) || rows.get(option.name)) continue
        rows.set(option.name, option.getDocumentationComment(checker).split(/\n\s*\n/)[0] ?? '')
      }
      if (rows.size === 0) throw new Error(`The types have no options at "${place}".`)
      for (const [name, about] of rows) if (about === '') throw new Error(`${place}>${name} needs a doc comment.`)
      const cells = Array.from(rows, ([name, about]) => [code(name), about])
      return `## ${heading}\n\n${tableOf(['option', 'meaning'], cells)}`
    })
  })
  return pageOf('Options', 'the doc comments of the types', [INTRO, ...sections])
}
