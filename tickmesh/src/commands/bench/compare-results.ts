/**
 * Implements `--compare old.json`: lists which figures got better or worse since an older result of the same bench. It
 * compares only values that were measured under the same network condition. Small differences are counted but not
 * listed.
 */

import { isRecord } from '@tickmesh/shared/internal'
import { LOAD_FIGURES, type LoadResult } from './load/load-result.ts'
import { COST_FIGURES, GAME_FIGURES, networkName } from './network-grid/game-metrics.ts'
import type { GameResult } from './network-grid/game-result.ts'
import { cellsOf, validated } from './read-result.ts'
import type { Figure } from './report-page/metric.ts'
import { type CellCondition, conditionKey, conditionLabel } from './report-page/network-condition-labels.ts'

/**
 * Results over real sockets vary between runs. To be listed, a change in them must be this many times as large as
 * usual.
 */
const REAL_NOISE = 3

export interface Change {
  readonly figure: string
  readonly unit: string
  readonly digits: number
  readonly cell: string
  readonly old: number
  readonly now: number
  readonly better: boolean
  /** How large the change is. 1 is the smallest change that is listed. */
  readonly weight: number
}

export interface Comparison {
  readonly kind: string
  /** Sorted by `weight`, largest first. */
  readonly changes: readonly Change[]
  /** The number of compared values that changed too little to be listed. */
  readonly unchanged: number
  /** Network conditions that only the old result has. */
  readonly missing: readonly string[]
  /** Network conditions that only the new result has. */
  readonly added: readonly string[]
  readonly notCompared: readonly string[]
  /**
   * Settings that differ between the two results, such as the tick rate. They may be the reason why figures changed.
   */
  readonly settings: readonly string[]
}

const OF_GAME = ['game', 'playedBy', 'roomSize', 'tickRate', 'snapshotRate', 'roundTripsMs']
const SETTINGS = {
  game: [...OF_GAME, 'seed', 'secondsPerCell', 'roomOptions', 'networkModel'],
  load: [...OF_GAME, 'url', 'hasWebRtc', 'keepsMatches', 'secondsPerStep', 'endedBy'],
}

/** Throws a NetError (`MALFORMED`) if `old` is not a result of the same bench and version. */
export function compareResults(old: unknown, now: GameResult | LoadResult): Comparison {
  const before = validated(old, now.kind, now.version)
  if (now.kind === 'load') {
    const settings = differingSettings(SETTINGS.load, before, now)
    const compared = { kind: now.kind, ...compareCells([], [], []), settings }
    return withTotals(compared, before, now, LOAD_FIGURES, 'the whole search')
  }
  const compared = compareGrids(before, now, GAME_FIGURES, SETTINGS.game, networkName)
  return withTotals(compared, before.costs, now.costs, COST_FIGURES, 'all networks')
}

/**
 * Compares the `figures` of each network condition, and the properties that `settings` names. Throws a NetError
 * (`MALFORMED`) if `old` is not a result of the same bench and version.
 */
export function compareGrids<Cell extends CellCondition>(
  old: unknown,
  now: { readonly kind: string; readonly version: number; readonly cells: readonly Cell[] },
  figures: readonly Figure<Cell>[],
  settings: readonly string[],
  labelOf?: (cell: CellCondition) => string,
): Comparison {
  const before = validated(old, now.kind, now.version)
  const compared = compareCells(cellsOf(before), now.cells, figures, labelOf)
  return { kind: now.kind, ...compared, settings: differingSettings(settings, before, now) }
}

/** Adds the figures that a result has once, and not for each network. */
function withTotals<Totals>(
  compared: Comparison,
  old: unknown,
  now: Totals,
  figures: readonly Figure<Totals>[],
  label: string,
): Comparison {
  const changes = [...compared.changes]
  let { unchanged } = compared
  for (const figure of figures) {
    const [from, to] = [isRecord(old) ? numberOf(figure, old as Totals) : undefined, numberOf(figure, now)]
    if (from === undefined || to === undefined) continue
    const change = changeOf(figure, label, 1, from, to)
    if (change === undefined) unchanged++
    else changes.push(change)
  }
  return { ...compared, changes: changes.sort((a, b) => b.weight - a.weight), unchanged }
}

type Compared = Pick<Comparison, 'changes' | 'unchanged' | 'missing' | 'added' | 'notCompared'>

function compareCells<Cell extends CellCondition>(
  old: readonly CellCondition[],
  now: readonly Cell[],
  figures: readonly Figure<Cell>[],
  labelOf: (cell: CellCondition) => string = conditionLabel,
): Compared {
  const oldByKey = new Map(old.map((cell) => [conditionKey(cell), cell]))
  const keysNow = new Set(now.map(conditionKey))
  const changes: Change[] = []
  const withoutValue = new Map<string, number>()
  let unchanged = 0
  for (const cell of now) {
    const before = oldByKey.get(conditionKey(cell))
    if (before === undefined) continue
    for (const figure of figures) {
      // An older result may lack figures that were added to the bench later.
      const [from, to] = [numberOf(figure, before as Cell), numberOf(figure, cell)]
      if (from === undefined && to === undefined) continue
      if (from === undefined || to === undefined) {
        withoutValue.set(figure.name, (withoutValue.get(figure.name) ?? 0) + 1)
        continue
      }
      const change = changeOf(figure, labelOf(cell), cell.where === 'real' ? REAL_NOISE : 1, from, to)
      if (change === undefined) unchanged++
      else changes.push(change)
    }
  }
  changes.sort((a, b) => b.weight - a.weight)
  return {
    changes,
    unchanged,
    missing: old.filter((cell) => !keysNow.has(conditionKey(cell))).map(labelOf),
    added: now.filter((cell) => !oldByKey.has(conditionKey(cell))).map(labelOf),
    notCompared: [...withoutValue].map(([name, count]) => `${name} (${count} ${count === 1 ? 'cell' : 'cells'})`),
  }
}

function changeOf<Cell>(
  figure: Figure<Cell>,
  cell: string,
  noise: number,
  old: number,
  now: number,
): Change | undefined {
  const min = Math.max(figure.minChange, figure.minRatio * Math.abs(old)) * noise
  const weight = Math.abs(now - old) / min
  // Allows for rounding errors. Without this, a change that is exactly large enough might not be listed.
  if (weight < 1 - 1e-9) return undefined
  const { name, unit, digits } = figure
  const better = figure.better === 'lower' ? now < old : now > old
  return { figure: name, unit, digits, cell, old, now, better, weight }
}

function numberOf<Cell>(figure: Figure<Cell>, cell: Cell): number | undefined {
  const value = figure.read(cell)
  return typeof value === 'number' && Number.isFinite(value) ? value : undefined
}

function differingSettings(names: readonly string[], old: object, now: object): string[] {
  return names.flatMap((name) => {
    const [from, to] = [old, now].map((result) => JSON.stringify(Reflect.get(result, name)) ?? 'missing')
    if (from === to) return []
    return name === 'networkModel' ? 'the network model' : `${name} ${from} → ${to}`
  })
}
