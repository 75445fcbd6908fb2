/** `tickmesh diff OLD`: says what has changed since an old version of the game, and what a release means for players. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { styleText } from 'node:util'
import type { GameChange } from '../check/compare-games.ts'
import { type Comparison, compareVersions, type Outlook } from '../check/compare-versions.ts'
import { type GameModule, gamesOf, type ProjectGame } from '../project/game-module.ts'
import { loadVersion } from '../project/load-version.ts'
import { ProjectError } from '../project/project-error.ts'
import { gameOfRecording } from '../recordings/game-of-recording.ts'
import { testUpgrade, type UpgradeFailure } from '../testing/test-upgrade.ts'
import { FLAG, readArguments, TEXT } from './command-line.ts'

interface Trial {
  readonly tried: number
  readonly failed: number
  readonly failures: readonly (Omit<UpgradeFailure, 'recording'> & { readonly file: string })[]
}

const OUTLOOKS: Readonly<Record<Outlook['matches'], string>> = {
  'go-on': 'it is the same version. Matches go on, and players notice nothing.',
  end: 'running matches end on their version, and players reload afterwards.',
  'move-on': 'running matches move on. Players reload, and are back in their seats.',
  'some-move-on': 'running matches move on if they fit. The others end on their version.',
}

export async function run(args: readonly string[]): Promise<number> {
  const { values, names } = readArguments(args, { json: FLAG, recordings: TEXT }, 1)
  const [source] = names
  if (source === undefined)
    throw new ProjectError(
      'Name the old version: its folder, its dist folder, or a git revision. For example: tickmesh diff HEAD',
    )
  const files = typeof values.recordings === 'string' ? recordingsIn(values.recordings) : undefined
  const scratch = mkdtempSync(join(process.cwd(), '.tickmesh-diff-'))
  try {
    const next = await loadVersion('.', join(scratch, 'new'))
    const old = await loadVersion(source, join(scratch, 'old'))
    const isSingle = old.games === undefined && next.games === undefined
    const { ok, json, lines } = await (isSingle ? compareGame(old, next, files) : compareAll(old, next, files))
    console.log(values.json === true ? JSON.stringify({ ok, ...json }) : lines.join('\n'))
    return ok ? 0 : 1
  } finally {
    rmSync(scratch, { recursive: true, force: true })
  }
}

interface Report {
  readonly ok: boolean
  readonly json: object
  readonly lines: readonly string[]
}

async function compareGame(old: ProjectGame, next: ProjectGame, files: readonly string[] | undefined): Promise<Report> {
  const comparison = compareVersions(old, next)
  const recordings = files && (await tryRecordings(old, next, files))
  const ok = comparison.release.obstacles.length === 0 && (recordings?.failures.length ?? 0) === 0
  const builds = { old: old.game.build ?? '', new: next.game.build ?? '' }
  const lines = [...textOf(comparison, builds), ...(recordings ? trialText(recordings) : [])]
  return { ok, json: { builds, ...comparison, recordings }, lines }
}

const ADDED: Report = { ok: true, json: { kind: 'added' }, lines: ['It is new.'] }
const REMOVED: Report = {
  ok: true,
  json: { kind: 'removed' },
  lines: ['It is gone. Running matches end on their version.'],
}

/** Compares the games that have the same id. */
async function compareAll(old: GameModule, next: GameModule, files: readonly string[] | undefined): Promise<Report> {
  const ids = files?.map((file) => gameOfRecording(old, readFileSync(file)).id)
  const reports = new Map(gamesOf(old).map(({ game }) => [game.id, REMOVED]))
  for (const one of gamesOf(next)) {
    const { id } = one.game
    const before = gamesOf(old).find(({ game }) => game.id === id)
    const own = files?.filter((_, at) => ids?.[at] === id)
    reports.set(id, before === undefined ? ADDED : await compareGame(before, one, own))
  }
  return {
    ok: [...reports.values()].every(({ ok }) => ok),
    json: { games: [...reports].map(([game, { ok, json }]) => ({ game, ok, ...json })) },
    lines: [...reports].flatMap(([id, { lines }]) => [styleText('bold', `Game: ${id}`), ...lines, '']),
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

function textOf({ changes, release, rollback, notUndone }: Comparison, builds: { old: string; new: string }): string[] {
  const named = (build: string) => (build === '' ? 'no name' : build)
  const head = builds.old === builds.new ? named(builds.new) : `${named(builds.old)} → ${named(builds.new)}`
  const lacksUpgrade = ({ matches, obstacles }: Outlook) => matches === 'end' && obstacles.length === 0
  return [
    `Build: ${head}`,
    ...(changes.length === 0 ? ['No field, input, message or attribute has changed.'] : changes.map(changeText)),
    '',
    ...outlookText('Release', release, 'rules.upgrade'),
    ...(lacksUpgrade(release) ? ['  To let them move on, add `upgrade: true` to the rules.'] : []),
    ...(release.matches === 'go-on' ? [] : outlookText('Rollback', rollback, 'rules.upgrade.back')),
    ...(lacksUpgrade(rollback) ? ["  They cannot move back, because the old version's rules have no `upgrade`."] : []),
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

function outlookText(title: string, { matches, obstacles }: Outlook, functions: string): string[] {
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
