/** Lets players of the game `relay` shoot, and checks that the server counts each shot once. */
import type { Room } from '@tickmesh/client'
import { eventually } from '../../../scripts/rigs/eventually.ts'
import type { Relay } from './game.ts'

/** How often `shoots` presses at most. */
const MAX_TRIES = 3

/** Returns the number of a player's shots as the server last reported it, or -1 if the player has no entity. */
export function shotsOf(room: Room<Relay>, seat = room.seat): number {
  for (const walker of room.debug.server.walker) if (walker.owner === seat) return walker.shots
  return -1
}

export function isPlaying(room: Room<Relay>): boolean {
  return room.open && room.connection.state === 'connected'
}

/** A press that is half a second late is not applied, and the client's stats say so. */
function latePressesOf({ stats }: Room<Relay>): number {
  return stats.refusedPresses + stats.droppedPresses
}

/**
 * Presses fire, and waits until the server has counted `wanted` shots in total. Throws if a press was lost without a
 * report, or counted twice. A press that is reported as too late is made again: the machine may be busy, or the player
 * may not be back yet.
 */
export async function shoots(room: Room<Relay>, wanted: number): Promise<void> {
  for (let tries = 0; tries < MAX_TRIES && (tries === 0 || shotsOf(room) < wanted); tries++) {
    const late = latePressesOf(room)
    room.press('fire')
    await eventually(
      `shot ${wanted}, after ${shotsOf(room)}`,
      () => shotsOf(room) >= wanted || latePressesOf(room) > late,
    )
  }
  if (shotsOf(room) !== wanted)
    throw new Error(
      `the server counted ${shotsOf(room)} shots instead of ${wanted}, and ${latePressesOf(room)} presses were too late. Look for a press that was lost or repeated.`,
    )
}
