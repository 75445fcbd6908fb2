import { VirtualScheduler } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import type { ServerPlayer } from '../../src/room/players/player.ts'
import { ReconnectingPlayers } from '../../src/room/seats/reconnecting-players.ts'

function waitFor(count: number) {
  const scheduler = new VirtualScheduler()
  const timer = { nowMs: () => scheduler.now(), wakeAt: (ms: number, run: () => void) => scheduler.at(ms, run) }
  const players = Array.from({ length: count }, () => ({ who: {} }) as ServerPlayer)
  const returning = new ReconnectingPlayers()
  let endedMs = Number.NaN
  for (const player of players) returning.missing.add(player)
  returning.wait(timer, () => {
    endedMs = scheduler.now()
  })
  const back = (player: ServerPlayer | undefined): void => {
    if (player === undefined) throw new Error('there is no such player')
    returning.missing.delete(player)
    returning.connected(player)
  }
  return { scheduler, returning, players, back, ended: () => endedMs }
}

it('a room without missing players goes on at once', () => {
  expect(waitFor(0).ended()).toBe(0)
})

it('a room goes on when the inputs of all players are there', () => {
  const { scheduler, returning, players, back, ended } = waitFor(2)
  scheduler.runUntil(40)
  for (const player of players) back(player)
  for (const player of players) returning.inputReceived(player)
  expect(ended()).toBe(40)
})

it('a room waits 150 ms for the inputs of players who are all back', () => {
  const { scheduler, players, back, ended } = waitFor(1)
  scheduler.runUntil(40)
  back(players[0])
  scheduler.runUntil(1_000)
  expect(ended()).toBe(190)
})

it('a room goes on without a player who does not come back within 300 ms', () => {
  const { scheduler, returning, players, back, ended } = waitFor(2)
  back(players[0])
  scheduler.runUntil(1_000)
  expect([ended(), returning.takeMissing()]).toEqual([300, [players[1]]])
})
