/** The verbs of `tickmesh account` that show and change a character. */
import { randomUUID } from 'node:crypto'
import { type Accounts, changeText, type EditOptions, type EditResult } from '@tickmesh/server/database'
import { NetError } from '@tickmesh/shared'
import { parseJson } from '@tickmesh/shared/internal'
import { untyped } from '../commands/check/compare-versions.ts'
import { FLAG, type readArguments, readCount, TEXT } from '../commands/command-line.ts'
import { presentGame } from '../commands/game-database.ts'
import { gamesOf } from '../project/game-module.ts'
import { ProjectError } from '../project/project-error.ts'

export const CHARACTER_FLAGS = {
  character: TEXT,
  id: TEXT,
  from: TEXT,
  to: TEXT,
  add: TEXT,
  remove: TEXT,
  yes: FLAG,
} as const

interface Task {
  readonly accounts: Accounts
  readonly id: string
  readonly second: string
  readonly flags: ReturnType<typeof readArguments<typeof CHARACTER_FLAGS>>['values']
}

const WARNING = `All progress since then is lost. What the player has traded or dropped since then can be doubled.
Nothing was changed. To do it, add --yes.`

export const CHARACTER_VERBS = {
  history: {
    takes: 'ID',
    flags: ['character'],
    async run({ accounts, id, flags: { character } }: Task) {
      const { data, problem, saves } = await accounts.history(id, { character })
      const lines = saves.flatMap(({ serial, atMs, cause, differences, edit }) => [
        `Save ${serial}, until ${new Date(atMs).toISOString()} (${cause}).${edit ? ` ${edit.by} changed ${edit.changes}.` : ''} Then:`,
        ...differences.map(lineOf),
      ])
      return [JSON.stringify(data), ...(problem ? [`The game cannot load it: ${problem}.`] : []), ...lines].join('\n')
    },
  },
  change: {
    takes: 'ID PROPERTY',
    flags: ['from', 'to', 'add', 'remove', 'yes', 'character', 'id'],
    async run({ accounts, id, second: path, flags }: Task) {
      const [from, to, add, remove] = [flags.from, flags.to, flags.add, flags.remove].map(valueOfFlag)
      if ([to, add, remove].filter((value) => value !== undefined).length !== 1)
        throw new ProjectError('Give one of: --add VALUE, --remove ITEM, or --from OLD --to NEW.')
      // A string that replaces a string, such as the name "[GM] Ann", needs no quotes.
      const written = flags.add ?? (typeof from === 'string' ? '' : flags.to) ?? ''
      if (/^[\s']*[[{"]/.test(written) && parseJson(written) === undefined)
        throw new ProjectError(
          `${written} is not valid JSON. Your shell may have removed its quotes. Write an object as '{"item":"sword"}', and a string as '"[text]"'.`,
        )
      const change = (options: EditOptions) => accounts.change(id, [{ path, from, to, add, remove }], options)
      const { warnings } = flags.yes ? {} : await change({ character: flags.character, id: flags.id, dryRun: true })
      if (warnings === undefined) return edit(flags, change)
      throw new ProjectError(`Is this a typo? ${warnings.join('; ')}. Nothing was changed. If it is right, add --yes.`)
    },
  },
  'go-back': {
    takes: 'ID SAVE',
    flags: ['yes', 'character', 'id'],
    async run({ accounts, id, second, flags }: Task) {
      const serial = readCount(second, 'SAVE', 0, 2 ** 31)
      if (flags.yes) return edit(flags, (options) => accounts.goBack(id, serial, options))
      const { differences } = await accounts.goBack(id, serial, { character: flags.character, dryRun: true })
      return ['Going back would do this:', ...differences.map(lineOf), WARNING].join('\n')
    },
  },
} as const

export async function gamesInFolder() {
  const game = await presentGame()
  if (game !== undefined) return gamesOf(game).map(untyped)
  throw new ProjectError("This needs the game's code, to check the character. Run it in the folder of your game.")
}

async function edit(
  { character, id = randomUUID() }: Task['flags'],
  run: (options: EditOptions) => Promise<EditResult>,
) {
  const { differences, isRepeated } = await run({ character, id }).catch((error: unknown) => {
    if (error instanceof NetError && error.code === 'NOT_READY')
      console.error(`To try again, add --id ${id}. The change then counts only once.`)
    throw error
  })
  return isRepeated ? `The change "${id}" has counted already.` : ['Saved.', ...differences.map(lineOf)].join('\n')
}

/** A plain string needs no quotes. */
function valueOfFlag(text: string | undefined): unknown {
  const value = text === undefined ? undefined : parseJson(text)
  return value === undefined ? text : value
}

function lineOf(change: EditResult['differences'][number]): string {
  return `  ${changeText(change)}`
}
