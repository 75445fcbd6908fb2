/**
 * The child process that runs the honest players: bots that use the client SDK, all in one room. It reports how much
 * they notice of the attacks.
 */

import { join, type Room } from '@tickmesh/client'
import { stopwatch } from '../cpu-time.ts'
import { grown } from '../figures.ts'
import { pilot } from '../lab/pilot.ts'
import { answerParent, setupFromParent } from '../parent.ts'
import { type AttackedGame, attackedGame, HONEST_ROOM } from './attacked-game.ts'
import type { HonestFigures, HonestSetup } from './messages.ts'

const setup = setupFromParent<HonestSetup>()
const rooms: Room<AttackedGame>[] = []
const reasons: string[] = []
let disconnects = 0
let before = sums()
let spent = stopwatch()

async function joinOne(index: number): Promise<void> {
  const { sample } = pilot(setup.seed + index, { fire: 0.02, rocket: 0.005 })
  const room = await join(attackedGame, setup.url, { sample, room: HONEST_ROOM })
  rooms.push(room)
  // Every lost connection counts, even if the player can reconnect.
  room.onClose(({ code, message }) => lost(`${code}: ${message}`))
  room.onConnection((connection) => connection.state === 'reconnecting' && lost(JSON.stringify(connection)))
}

function lost(why: string): void {
  disconnects++
  if (reasons.length < 10) reasons.push(why)
}

function sums() {
  const total = { inputs: 0, lateInputs: 0, drawnFrames: 0, starvedFrames: 0, stalls: 0 }
  for (const { stats } of rooms) {
    total.inputs += stats.predictedTick
    total.lateInputs += stats.lateInputs
    total.drawnFrames += stats.drawnFrames
    total.starvedFrames += stats.starvedFrames
    total.stalls += stats.stalls + stats.resyncs
  }
  return total
}

function figures(): HonestFigures {
  const connected = rooms.filter(({ open }) => open).length
  return { connected, disconnects, reasons, ...grown(before, sums()), ...spent() }
}

function start(): void {
  before = sums()
  spent = stopwatch()
}

/** Players join one after another, because no real server sees twenty joins from one address at once. */
async function joinAll(): Promise<void> {
  for (let index = 0; index < setup.players; index++) await joinOne(index)
}

const calls = answerParent({ joinAll, start, figures }, () => Promise.all(rooms.map((room) => room.leave())))

export type HonestPlayers = typeof calls
