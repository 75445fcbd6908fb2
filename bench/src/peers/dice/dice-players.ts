/** The waiting players. Their rooms roll one after the other, evenly spread over the time between two rolls. */
import { inBatches } from '../../harness/clients.ts'
import { ActionMonitor } from '../workloads/action-monitor.ts'
import { type Players, type PlayersSetup, roomId } from '../workloads/players.ts'
import type { DiceClient, JoinTable } from './dice-client.ts'
import { PLAYERS_PER_TABLE } from './dice-table.ts'

/** In the warm-up, the rooms roll this many times as often, so that the engine compiles the code of a roll. */
const HURRY = 20

interface Table {
  readonly watch: ActionMonitor
  readonly clients: DiceClient[]
}

export async function startDicePlayers(setup: PlayersSetup, onEnd: (why: string) => void): Promise<Players> {
  const { joinTable }: { joinTable: JoinTable } = await import(setup.client)
  const tables = await inBatches(setup.rooms, async (number): Promise<Table> => {
    const watch = new ActionMonitor(PLAYERS_PER_TABLE)
    const clients: DiceClient[] = []
    for (let player = 0; player < PLAYERS_PER_TABLE; player++) {
      const onRolls = (rolls: number) => watch.saw(player, rolls, performance.now())
      clients.push(await joinTable({ port: setup.port, room: roomId(setup, number), hz: setup.hz }, { onRolls, onEnd }))
    }
    return { watch, clients }
  })

  let next = 0
  let timer: NodeJS.Timeout | undefined
  function rollEvery(roomMs: number): void {
    clearTimeout(timer)
    const stepMs = roomMs / tables.length
    let dueMs = performance.now()
    const run = (): void => {
      const nowMs = performance.now()
      for (dueMs = Math.max(dueMs, nowMs - roomMs); dueMs <= nowMs + 1; dueMs += stepMs)
        roll(tables[next++ % tables.length])
      timer = setTimeout(run, Math.max(0, dueMs - nowMs))
    }
    run()
  }

  rollEvery(setup.rollMs / HURRY)
  return { watches: tables.map(({ watch }) => watch), calmDown: () => rollEvery(setup.rollMs) }
}

/** A room whose last roll has not arrived everywhere leaves this one out. */
function roll(table: Table | undefined): void {
  if (table === undefined || !table.watch.isAllSeen) return
  const player = table.clients.findIndex((client) => client.isMyTurn())
  if (player < 0) return
  table.watch.acted(player, performance.now())
  table.clients[player]?.roll()
}
