/** The part of `tickmesh diff` about characters and persistent worlds. */
import { styleText } from 'node:util'
import { databaseName } from '@tickmesh/server/database'
import { savedRows, type Tally, trySaves, type Verdict, type WayTrial } from '@tickmesh/server/try-saves'
import type { SaveChange } from '../commands/check/compare-saves.ts'
import { type Comparison, untyped } from '../commands/check/compare-versions.ts'
import { type GameModule, gamesOf } from '../project/game-module.ts'
import { printable } from './escape-control-characters.ts'

export type DatabaseTrial = Awaited<ReturnType<typeof tryDatabase>>

const WORDS: Readonly<Record<Verdict, string>> = {
  unchanged: 'unchanged',
  converted: 'converted',
  cut: 'cut',
  refused: 'refused',
  ignored: 'not loaded',
  alreadyUnfit: 'unfit already',
}

const VERDICTS = {
  harmless: ['green', 'no harm was found.'],
  harmlessNow: ['yellow', 'no harm was found, but it depends on what is saved until then.'],
  unknown: ['yellow', 'it depends on what is saved.'],
  harmful: ['red', 'players would miss something.'],
} as const

export async function tryDatabase(old: GameModule, next: GameModule, where: string) {
  const trial = await trySaves(gamesOf(old).map(untyped), gamesOf(next).map(untyped), savedRows(where))
  return { name: databaseName(where), ...trial }
}

export function judgeSaves({ release, rollback }: Comparison['saves'], database: DatabaseTrial | undefined) {
  return {
    ok: release.every(({ harm }) => harm !== 'all') && database?.release.ok !== false,
    isRollbackSafe:
      rollback.every(({ harm }) => harm === 'none' || harm === 'aside') && database?.rollback.ok !== false,
  }
}

/** Whether the release changes or harms a saved row. */
export function touchesRows({ release: { characters, worlds } }: DatabaseTrial): boolean {
  return [characters, worlds].some(({ counts }) => counts.converted + counts.cut + counts.refused + counts.ignored > 0)
}

export function savesText(saves: Comparison['saves'], database: DatabaseTrial | undefined): string[] {
  const { ok, isRollbackSafe } = judgeSaves(saves, database)
  const isHarmless = saves.release.every(({ harm }) => harm === 'none')
  const [color, verdict] = VERDICTS[!ok ? 'harmful' : isHarmless ? 'harmless' : database ? 'harmlessNow' : 'unknown']
  return [
    styleText(color, `Saves in the release: ${verdict}`),
    ...saves.release.map(changeText),
    ...(database ? trialText(database.name, database.release) : ['  To try the build on the database, add --saves.']),
    styleText(isRollbackSafe ? 'green' : 'yellow', `Saves in a rollback: ${isRollbackSafe ? 'safe' : 'not safe'}.`),
    ...saves.rollback.filter(({ harm }) => harm !== 'none').map(changeText),
    ...(database ? trialText('What the new build would have saved', database.rollback) : []),
  ]
}

function changeText({ kind, place, effect }: SaveChange): string {
  return `  ${kind.padEnd(8)}${place}: ${effect}`
}

function trialText(title: string, { characters, worlds }: WayTrial): string[] {
  return [`  ${title}:`, ...tallyText('Characters', characters), ...tallyText('Worlds', worlds)].map(printable)
}

function tallyText(title: string, { counts, causes }: Tally): string[] {
  const found = (Object.keys(WORDS) as Verdict[]).filter((verdict) => counts[verdict] > 0)
  return [
    `    ${title}: ${found.map((verdict) => `${counts[verdict]} ${WORDS[verdict]}`).join(', ') || 'none'}`,
    ...causes.flatMap(({ verdict, cause, count, examples }) => [
      `      ${count} ${WORDS[verdict]}: ${cause}`,
      ...examples.map((example) => `        ${example}`),
    ]),
  ]
}
