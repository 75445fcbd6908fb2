/** `tickmesh diff OLD`: says what has changed since an old version of the game, and what a release means for players. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { styleText } from 'node:util'
import type { GameChange } from '../commands/check/compare-games.ts'
import { type Comparison, compareVersions, type DeployImpact, untyped } from '../commands/check/compare-versions.ts'
import { FLAG, readArguments, TEXT } from '../commands/command-line.ts'
import { DATABASE_FLAGS, findDatabase } from '../commands/game-database.ts'
import { gameOfRecording } from '../commands/recordings/find-game-for-recording.ts'
import { type GameModule, gamesOf, type ProjectGame } from '../project/game-module.ts'
import { ProjectError } from '../project/project-error.ts'
import { standInNotice } from '../testing/stand-in-effects.ts'
import { testUpgrade, type UpgradeFailure } from '../testing/test-upgrade.ts'
import { loadVersion } from '../vite/load-game-version.ts'
import { judgeSaves, savesText, touchesRows, tryDatabase } from './diff-saves.ts'
import { printable } from './escape-control-characters.ts'

interface Trial {
  readonly tried: number
  readonly failed: number
  readonly failures: readonly (Omit<UpgradeFailure, 'recording'> & { readonly file: string })[]
}

const FLAGS = { json: FLAG, recordings: TEXT, saves: FLAG, ...DATABASE_FLAGS } as const
const UNNOTICED = 'it is the same version. Matches continue, and players notice nothing.'
const OUTLOOKS: Readonly<Record<DeployImpact['matches'], string>> = {
  'go-on': 'it is the same version, so clients do not reload.',
  end: 'running matches end on their version, and players reload afterwards.',
  'move-on': 'running matches move on. Players reload, and are back in their seats.',
  'some-move-on': 'running matches move on if they fit. The others end on their version.',
}

export async function run(args: readonly string[]): Promise<number> {
  const { values, names } = readArguments(args, FLAGS, 1)
  const [source] = names
  if (source === undefined)
    throw new ProjectError(
      'Name the old version: its folder, its dist folder, or a git revision. For example: tickmesh diff HEAD',
    )
  const files = typeof values.recordings === 'string' ? recordingsIn(values.recordings) : undefined
  const scratch = mkdtempSync(join(process.cwd(), '.tickmesh-diff-'))
  try {
    const next = await loadVersion('.', join(scratch, 'new'))
    const isAsked = ['saves', ...Object.keys(DATABASE_FLAGS)].some((flag) => flag in values)
    // The new version's `.env` files are loaded now.
    const where = isAsked ? await findDatabase(values, next.options) : undefined
    const old = await loadVersion(source, join(scratch, 'old'))
    const database = where === undefined ? undefined : await tryDatabase(old, next, where)
    const found = { files, touchesRows: database !== undefined && touchesRows(database) }
    const isSingle = old.games === undefined && next.games === undefined
    const { json, lines, saves, ...games } = await (isSingle ? compareGame : compareAll)(old, next, found)
    const { isRollbackSafe, ...judged } = judgeSaves(saves, database)
    const ok = games.ok && judged.ok
    const isSaving = isAsked || [old, next].flatMap(gamesOf).some(({ rules }) => rules.character || rules.lasting)
    const text = [...lines, ...(isSaving ? [...(isSingle ? [''] : []), ...savesText(saves, database)] : [])].join('\n')
    console.log(values.json === true ? printable(JSON.stringify({ ok, ...json, isRollbackSafe, database })) : text)
    return ok ? 0 : 1
  } finally {
    rmSync(scratch, { recursive: true, force: true })
  }
}

interface Report {
  readonly ok: boolean
  readonly json: object
  readonly lines: readonly string[]
  readonly saves: Comparison['saves']
}

interface Found {
  /** The recordings. */
  readonly files: readonly string[] | undefined
  readonly touchesRows: boolean
}

async function compareGame(old: ProjectGame, next: ProjectGame, { files, touchesRows }: Found): Promise<Report> {
  const comparison = compareVersions(old, next)
  const recordings = files && (await tryRecordings(old, next, files))
  const ok = comparison.release.obstacles.length === 0 && (recordings?.failures.length ?? 0) === 0
  const builds = { old: old.game.build ?? '', new: next.game.build ?? '' }
  const ofTrial = recordings ? [trialText(recordings), standInNotice([next]) ?? []].flat() : []
  const lines = [...textOf(comparison, builds, touchesRows), ...ofTrial]
  return { ok, json: { builds, ...comparison, recordings }, lines, saves: comparison.saves }
}

const ONLY = { added: 'It is new.', removed: 'It is gone. Running matches end on their version.' }

/** For a game that the version `other` lacks. Another game there may still load its characters. */
function onlyOnce(kind: keyof typeof ONLY, one: ProjectGame, other: GameModule): Report {
  const [own, ...others] = [one, ...gamesOf(other)].map(untyped).map(({ rules }) => rules.character?.definition)
  const isShared = others.some((character) => character && (character.name ?? 'main') === (own?.name ?? 'main'))
  const { character: _, ...withoutCharacter } = one.rules
  const without = { ...one, rules: { ...(isShared ? one.rules : withoutCharacter), lasting: false } }
  const { saves } = kind === 'added' ? compareVersions(without, one) : compareVersions(one, without)
  return { ok: true, json: { kind, saves }, lines: [ONLY[kind]], saves }
}

/** Compares the games that have the same id. */
async function compareAll(old: GameModule, next: GameModule, { files, touchesRows }: Found): Promise<Report> {
  const ids = files?.map((file) => gameOfRecording(old, readFileSync(file)).id)
  const reports = new Map(gamesOf(old).map((one) => [one.game.id, onlyOnce('removed', one, next)]))
  for (const one of gamesOf(next)) {
    const { id } = one.game
    const before = gamesOf(old).find(({ game }) => game.id === id)
    const own = files?.filter((_, at) => ids?.[at] === id)
    reports.set(id, before ? await compareGame(before, one, { files: own, touchesRows }) : onlyOnce('added', one, old))
  }
  const ofAll = (way: keyof Report['saves']) =>
    [...reports].flatMap(([id, { saves }]) => saves[way].map((one) => ({ ...one, place: `${one.place} of ${id}` })))
  return {
    ok: [...reports.values()].every(({ ok }) => ok),
    json: { games: [...reports].map(([game, { ok, json }]) => ({ game, ok, ...json })) },
    lines: [...reports].flatMap(([id, { lines }]) => [styleText('bold', `Game: ${id}`), ...lines, '']),
    saves: { release: ofAll('release'), rollback: ofAll('rollback') },
  }
}

function recordingsIn(path: string): string[] {
  const found = statSync(path, { throwIfNoEntry: false })
  if (found?.isFile() === true) return [path]
  const files = found === undefined ? [] : readdirSync(path).filter((name) => name.endsWith('.tickmesh'))
  if (files.length > 0) return files.sort().map((name) => join(path, name))
  throw new ProjectError(
    `--recordings is "${path}", but that is neither a recording nor a folder with .tickmesh files.`,
  )
}

/** Reads one file at a time, because recordings can be large. */
async function tryRecordings(old: ProjectGame, { game, rules }: ProjectGame, files: readonly string[]): Promise<Trial> {
  const trial = { tried: 0, failed: 0, failures: [] as Trial['failures'][number][] }
  for (const file of files) {
    const result = await testUpgrade(game, rules, { from: old.game, recordings: [readFileSync(file)] })
    trial.tried += result.tried
    trial.failed += result.failed
    for (const { tick, during, message } of result.failures) trial.failures.push({ file, tick, during, message })
  }
  return trial
}

function textOf(comparison: Comparison, builds: { old: string; new: string }, touchesRows: boolean): string[] {
  const { changes, release, rollback, notUndone, saves } = comparison
  const isUnnoticed = release.matches === 'go-on' && changes.length + saves.release.length === 0 && !touchesRows
  const named = (build: string) => (build === '' ? 'no name' : build)
  const head = builds.old === builds.new ? named(builds.new) : `${named(builds.old)} → ${named(builds.new)}`
  const forbidsUpgrade = ({ matches, obstacles }: DeployImpact) => matches === 'end' && obstacles.length === 0
  return [
    `Build: ${head}`,
    ...(changes.length === 0 ? ['No field, input, message or attribute has changed.'] : changes.map(changeText)),
    '',
    ...(isUnnoticed ? [styleText('green', `Release: ${UNNOTICED}`)] : outlookText('Release', release, 'rules.upgrade')),
    ...(forbidsUpgrade(release) ? ['  To let them move on, remove `upgrade: false` from the rules.'] : []),
    ...(rollback.matches === 'go-on' ? [] : outlookText('Rollback', rollback, 'rules.upgrade.back')),
    ...(forbidsUpgrade(rollback)
      ? ["  They cannot move back, because the old version's rules have `upgrade: false`."]
      : []),
    ...notUndone.map(
      (name) => `  The values of ${name} may be wrong afterwards, because rules.upgrade.back.${name} is missing.`,
    ),
    ...(notUndone.length + rollback.missing.length === 0 ? [] : [wayBackAdvice(builds.old)]),
  ]
}

function wayBackAdvice(build: string): string {
  return build === ''
    ? '  The old version has no build name, so rules.upgrade.back cannot lead to it.'
    : `  rules.upgrade.back needs \`to: '${build}'\`.`
}

function changeText({ kind, place, detail }: GameChange): string {
  return `  ${kind.padEnd(8)}${place}${detail === '' ? '' : `: ${detail}`}`
}

function outlookText(title: string, { matches, obstacles }: DeployImpact, functions: string): string[] {
  return [
    styleText(obstacles.length === 0 ? 'green' : 'yellow', `${title}: ${OUTLOOKS[matches]}`),
    ...obstacles.map((obstacle) => obstacleText(obstacle, functions)),
  ]
}

function obstacleText({ place, kind, fits, convertedBy }: GameChange, functions: string): string {
  if (convertedBy === 'level')
    return '  The matches have no level, and the version to which they go has no rules.upgrade.level.'
  if (convertedBy !== undefined)
    return `  ${place} cannot hold ${fits === 'none' ? 'the' : 'all'} values of the other version, and ${functions}.${convertedBy} is missing.`
  if (/^(character|lasting)/.test(place)) return `  ${place} is ${kind}, so a match that saves stays.`
  if (kind === 'removed') return `  ${place} is missing, so a match that still waits for it stays.`
  return fits === 'none' ? `  No match can move on to another ${place}.` : `  A match that exceeds ${place} stays.`
}

function trialText({ tried, failed, failures }: Trial): string[] {
  const head = `Recordings: ${tried - failed} of ${tried} upgrades worked.`
  return [
    styleText(failures.length === 0 ? 'green' : 'red', head),
    ...failures.map(({ file, tick, during, message }) => `  ${file}, tick ${tick}, ${during}: ${message}`),
  ]
}
