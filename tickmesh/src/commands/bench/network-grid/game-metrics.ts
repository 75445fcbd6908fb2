/** Names and explains the figures of an author's game, for the terminal, the report and `--compare`. */
import type { Condition } from '../../../traces/network-conditions.ts'
import { type Figure, fieldFigure, type MappedFigure } from '../report-page/metric.ts'
import { labelParts } from '../report-page/network-condition-labels.ts'
import type { GameCell, GameCosts, GameResult } from './game-result.ts'

export interface GameMetric extends MappedFigure<GameCell> {
  /** The head of the figure's column in the terminal. Figures without a column are only in the report. */
  readonly column?: string
}

const PLAY_FIGURES: readonly GameMetric[] = [
  {
    ...fieldFigure<GameCell>('pressToScreenMs', 'Press to screen, p99', 'ms', 0, [5, 0.1]),
    column: 'press to screen',
    about: 'From an input until the player’s own screen shows its tick. A display frame takes 17 ms.',
  },
  {
    ...fieldFigure<GameCell>('othersAgeMs', 'Age of others’ moves, median', 'ms', 0, [8, 0.05]),
    column: 'others’ age',
    about: 'From an input until another player’s screen shows its tick. Both players have this network.',
  },
  {
    ...fieldFigure<GameCell>('othersAgeP99Ms', 'Age of others’ moves, p99', 'ms', 0, [20, 0.25]),
    column: 'its p99',
    about: 'The same for the slowest inputs. Over a WebSocket, they have waited for a lost packet.',
  },
  {
    ...fieldFigure<GameCell>('correctionsPerMinute', 'Corrections', '/min', 0, [5, 0.25]),
    column: 'corrections',
    about: 'How often a snapshot changed any predicted field of a player’s own entity, even its health.',
  },
  {
    ...fieldFigure<GameCell>('correctionSize', 'Correction size, p99', 'units', 1, [0.5, 0.5]),
    about: 'How far such a correction moved an entity before smoothing, in the units of its fields.',
  },
  {
    ...fieldFigure<GameCell>('lateInputsPct', 'Late inputs', '%', 1, [0.5, 0.25]),
    column: 'late inputs',
    about: 'Inputs that reached the server after their tick, as a share of all ticks. Players feel 1 %.',
  },
  {
    ...fieldFigure<GameCell>('starvationPct', 'Starved frames', '%', 1, [0.5, 0.25]),
    column: 'starved',
    about: 'Display frames for which the next snapshot had not arrived. Players feel 1 %.',
  },
  {
    ...fieldFigure<GameCell>('bytesPerSecond', 'Bytes down', 'kB/s', 2, [0.05, 0.1]),
    column: 'down',
    about: 'From the server to one player, without the headers of the transport.',
  },
  {
    ...fieldFigure<GameCell>('bytesUpPerSecond', 'Bytes up', 'kB/s', 2, [0.05, 0.1]),
    column: 'up',
    about: 'From one player to the server, without the headers of the transport.',
  },
]

function visibleFigures(side: 'Own' | 'Others', of: string, about: string): GameMetric[] {
  const name = `Visible corrections of ${of}`
  return [
    { ...fieldFigure<GameCell>(`visible${side}PerMinute`, name, '/min', 0, [5, 0.25]), column: of, about },
    {
      ...fieldFigure<GameCell>(`visible${side}Median`, `${name}, median`, 'units', 2, [0.01, 0.5]),
      column: 'median',
      about: 'How far the entity slides. Players hardly notice less than a tenth of its width.',
    },
    {
      ...fieldFigure<GameCell>(`visible${side}Largest`, `${name}, largest`, 'units', 2, [0.01, 0.5]),
      column: 'largest',
      about: 'The longest slide. More than the entity’s width looks like rubber-banding.',
    },
  ]
}

const VISIBLE_FIGURES = [
  ...visibleFigures('Own', 'own entities', 'How often a snapshot changed their position, without a teleport.'),
  ...visibleFigures('Others', 'other entities', 'The same for rivals and objects that are drawn from the prediction.'),
]

/** Each group is a table in the terminal. */
export const FIGURE_GROUPS: readonly { readonly name?: string; readonly figures: readonly GameMetric[] }[] = [
  { figures: PLAY_FIGURES },
  { name: 'Corrections that move something', figures: VISIBLE_FIGURES },
]

export const GAME_FIGURES = FIGURE_GROUPS.flatMap(({ figures }) => figures)

/** CPU times vary between runs, so only a large change counts. */
export const COST_FIGURES: readonly Figure<GameCosts>[] = [
  fieldFigure<GameCosts>('serverCpuPct', 'Server CPU for the room, without sockets', '% of a core', 2, [0.1, 0.4]),
  fieldFigure<GameCosts>('clientCpuPct', 'Client CPU, without drawing', '% of a core', 2, [0.1, 0.4]),
  fieldFigure<GameCosts>('bytesPerSecond', 'Bytes down, per player', 'kB/s', 2, [0.05, 0.1]),
  fieldFigure<GameCosts>('bytesUpPerSecond', 'Bytes up, per player', 'kB/s', 2, [0.05, 0.1]),
  fieldFigure<GameCosts>('roomMemoryMb', 'Server memory for the room', 'MB', 1, [0.5, 0.25]),
  fieldFigure<GameCosts>('clientMemoryMb', 'Client memory', 'MB', 1, [0.5, 0.25]),
]

/** Names a network as authors know its link. */
export function networkName(condition: Condition): string {
  const { link, rttMs, jitterMs, lossPct } = condition
  const parts = labelParts(condition, `${rttMs} ms, jitter ${jitterMs}, loss ${lossPct} %`)
  return `${link === 'ordered' ? 'WebSocket' : 'WebRTC'} ${parts.join(', ')}`
}

export const NO_ADVICE = 'The bench found no setting that would clearly help.'

/** Node optimises code while it runs, so a short run takes more CPU time than a server will. */
export function isWarm(cells: readonly GameCell[]): boolean {
  return cells.reduce((total, { seconds }) => total + seconds, 0) >= 60
}

/** What a reader must know to trust the figures. */
export function notesOn({ cells, skipped, secondsPerCell }: GameResult): string[] {
  const notes: string[] = []
  if (skipped > 0)
    notes.push(`${skipped} networks were left out to finish within a minute. To play all: --seconds ${secondsPerCell}`)
  if (secondsPerCell < 60 && cells.some(({ profile }) => profile !== undefined))
    notes.push('Long stalls are rare, so a short run may have none. Pass --seconds 120.')
  if (!isWarm(cells)) notes.push('CPU times are too high after so short a run. Pass more --seconds.')
  if (cells.some(({ seconds }) => seconds < secondsPerCell)) notes.push('A match ended early. It counts until its end.')
  if (cells.every(({ pressToScreenMs }) => pressToScreenMs === null))
    notes.push('The game has no inputs, so the times from an input to a screen are left out.')
  return notes
}
