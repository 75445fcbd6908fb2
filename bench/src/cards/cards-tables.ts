/** The results of `npm run bench -- cards`, as tables. */
import { sum } from '../figures.ts'
import { numberText, spreadOf, spreadText, tableText } from '../published/cells.ts'
import type { MoveKind } from './scripted-game.ts'

export interface Both<Value> {
  readonly tickmesh: Value
  readonly colyseus: Value
}

export interface MoveBytes {
  readonly kind: MoveKind | 'all'
  readonly count: number
  readonly down: Both<number>
  readonly up: Both<number>
}

export interface WaitingCost {
  /** For each second. */
  readonly cpuMs: number
  readonly rssMb: number
  /** For each player and second, in both directions. */
  readonly bytes: number
}

export interface CardsResult {
  readonly colyseusVersion: string
  lines?: Readonly<Record<'rules' | 'declaration' | 'waitingRoom', Both<number>>>
  moves?: readonly MoveBytes[]
  waiting?: {
    readonly rooms: number
    readonly players: number
    readonly warmUp: number
    readonly seconds: number
    readonly rounds: Both<WaitingCost>[]
  }
}

const MOVES = { ready: 'a ready button', choose: 'a vote or a pick', say: 'a chat line', all: 'any move' }

const cells = ({ tickmesh, colyseus }: Both<number>) => [numberText(tickmesh), numberText(colyseus)]
const ratio = ({ tickmesh, colyseus }: Both<number>) => numberText(tickmesh / colyseus, 2)
const total = (...parts: Both<number>[]): Both<number> => ({
  tickmesh: sum(parts.map(({ tickmesh }) => tickmesh)),
  colyseus: sum(parts.map(({ colyseus }) => colyseus)),
})

export function cardsTables({ colyseusVersion, lines, moves, waiting }: CardsResult): string {
  const servers = ['Tickmesh', `Colyseus ${colyseusVersion}`]
  const tables = [
    lines && linesTable(servers, lines),
    moves && movesTable(moves),
    waiting && waitingTable(servers, waiting),
  ]
  return tables.filter((table) => table !== undefined).join('\n\n')
}

function linesTable(servers: readonly string[], lines: NonNullable<CardsResult['lines']>): string {
  return tableText(
    ['lines', ...servers],
    [
      ['state, views and rules', ...cells(lines.rules)],
      ['the declaration of the game and its messages', ...cells(lines.declaration)],
      ['the waiting room, unless the framework has one', ...cells(lines.waitingRoom)],
      ['in all', ...cells(total(...Object.values(lines)))],
    ],
  )
}

function movesTable(moves: readonly MoveBytes[]): string {
  return tableText(
    ['bytes for', 'moves', 'down: Tickmesh', 'Colyseus', 'up: Tickmesh', 'Colyseus', 'both ways, Colyseus = 1'],
    moves.map(({ kind, count, down, up }) => [
      MOVES[kind],
      `${count}`,
      ...cells(down),
      ...cells(up),
      ratio(total(down, up)),
    ]),
  )
}

function waitingTable(servers: readonly string[], waiting: NonNullable<CardsResult['waiting']>): string {
  const { rooms, players, warmUp, seconds, rounds } = waiting
  const rows = (['tickmesh', 'colyseus'] as const).map((framework, index) => {
    const cell = (read: (own: WaitingCost, round: Both<WaitingCost>) => number, digits: number) =>
      spreadText(spreadOf(rounds.map((round) => read(round[framework], round))), digits)
    return [
      servers[index] ?? framework,
      cell(({ cpuMs }) => cpuMs, 1),
      cell(({ cpuMs }, { colyseus }) => cpuMs / colyseus.cpuMs, 2),
      cell(({ rssMb }) => rssMb, 0),
      cell(({ bytes }) => bytes, 1),
    ]
  })
  const table = tableText(
    ['server', 'CPU, ms a second', 'Colyseus = 1', 'memory, MB', 'bytes per player and second'],
    rows,
  )
  return `${table}\n\n${numberText(rooms)} rooms wait, with ${numberText(players)} connected players. Each cell has the median and range of ${rounds.length} rounds of ${seconds} s, after ${warmUp} s of warm-up.`
}
