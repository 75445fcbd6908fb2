/**
 * The rooms of the hand-written servers: what a good engineer would write by hand for this one game. A room reads binary
 * inputs and sends every player the full state as floats each tick. It has no history, lag compensation or limits. If
 * not each tick has a state, a state contains only the players who have changed.
 */

import { RoomPhase, type TickMeter } from '../harness/tick-meter.ts'
import { drive, FIELD_SIZE } from './drive.ts'

/** Size of an input message. It contains: u32 sequence, i8 x, i8 y, f32 aim, u8 fire, u8 dashes. */
export const HAND_INPUT_BYTES = 12
/** A state message contains the tick, the number of players, and then this many floats for each player. */
export const FLOATS_PER_PLAYER = 9

/** The part of a WebSocket that a room uses. */
interface BinarySocket {
  send(bytes: Buffer): void
}

export class HandWrittenRoomPlayer {
  readonly id: number
  readonly socket: BinarySocket
  sequence = 0
  mx = 0
  my = 0
  fire = false
  aim = 0
  x: number
  y: number
  vx = 0
  vy = 0
  hp = 100
  dashes = 0

  constructor(id: number, socket: BinarySocket) {
    this.id = id
    this.socket = socket
    this.x = (FIELD_SIZE * (id % 17)) / 17
    this.y = this.x
  }

  /** `input` must have HAND_INPUT_BYTES. */
  read(input: Buffer): void {
    this.sequence = input.readUInt32LE(0)
    this.mx = input.readInt8(4) / 127
    this.my = input.readInt8(5) / 127
    this.aim = input.readFloatLE(6)
    this.fire = input[10] === 1
    this.dashes += input[11] ?? 0
  }
}

class HandWrittenRoom {
  readonly players: HandWrittenRoomPlayer[] = []
  readonly phase = new RoomPhase()
  tick = 0
  dueMs: number
  nextId = 1
  /** Each player's part of the last state. Emptied when a player joins or leaves, so that all are sent again. */
  sent = new Float32Array(0)

  constructor(dueMs: number) {
    this.dueMs = dueMs
  }

  step(dt: number): void {
    this.tick++
    for (const p of this.players) {
      drive(p, p.mx, p.my, dt)
      if (p.fire && p.hp > 0) p.hp = p.hp === 1 ? 100 : p.hp - 1
    }
  }

  state(): Buffer {
    const { players } = this
    const state = new Float32Array(2 + players.length * FLOATS_PER_PLAYER)
    state[0] = this.tick
    state[1] = players.length
    let at = 2
    for (const p of players) {
      state[at] = p.id
      state[at + 1] = p.sequence
      state[at + 2] = p.x
      state[at + 3] = p.y
      state[at + 4] = p.vx
      state[at + 5] = p.vy
      state[at + 6] = p.aim
      state[at + 7] = p.hp
      state[at + 8] = p.dashes
      at += FLOATS_PER_PLAYER
    }
    return Buffer.from(state.buffer)
  }

  /** The state without the players who are as in the last one. */
  changes(): Buffer {
    const { buffer } = this.state()
    const state = new Float32Array(buffer)
    if (this.sent.length === 0) this.sent = new Float32Array(state.length)
    const { sent } = this
    let end = 2
    for (let row = 2; row < state.length; row += FLOATS_PER_PLAYER) {
      let hasChanged = false
      for (let at = 0; at < FLOATS_PER_PLAYER; at++) {
        const value = state[row + at] ?? 0
        hasChanged ||= value !== sent[row + at]
        sent[row + at] = state[end + at] = value
      }
      if (hasChanged) end += FLOATS_PER_PLAYER
    }
    return Buffer.from(buffer, 0, 4 * end)
  }
}

type Broadcast = (state: Buffer, players: readonly HandWrittenRoomPlayer[], room: string) => void

function sendToEach(state: Buffer, players: readonly HandWrittenRoomPlayer[]): void {
  for (const { socket } of players) socket.send(state)
}

/** Runs the ticks of all rooms. A room begins with its first player, and ends in the first tick without one. */
export class HandWrittenRooms {
  private readonly rooms = new Map<string, HandWrittenRoom>()
  private readonly hz: number
  private readonly ticksPerState: number
  private readonly meter: TickMeter
  private readonly broadcast: Broadcast

  /** Pass `broadcast` for a library that sends to a whole room in one call. */
  constructor(hz: number, meter: TickMeter, statesHz: number, broadcast: Broadcast = sendToEach) {
    this.broadcast = broadcast
    this.hz = hz
    this.ticksPerState = hz / statesHz
    this.meter = meter
  }

  join(name: string, socket: BinarySocket): HandWrittenRoomPlayer {
    const room = this.rooms.get(name) ?? this.create(name)
    const player = new HandWrittenRoomPlayer(room.nextId++, socket)
    room.players.push(player)
    room.sent = new Float32Array(0)
    return player
  }

  leave(name: string, player: HandWrittenRoomPlayer): void {
    const room = this.rooms.get(name)
    if (room === undefined) return
    room.players.splice(room.players.indexOf(player), 1)
    room.sent = new Float32Array(0)
  }

  counts(): { rooms: number; players: number } {
    let players = 0
    for (const room of this.rooms.values()) players += room.players.length
    return { rooms: this.rooms.size, players }
  }

  private create(name: string): HandWrittenRoom {
    // Spreads the rooms evenly over the tick interval (by the golden ratio), so that they do not all compute at once.
    const room = new HandWrittenRoom(performance.now() + (1000 / this.hz) * ((this.rooms.size * 0.618_034) % 1))
    this.rooms.set(name, room)
    setTimeout(() => this.run(name, room), Math.max(0, room.dueMs - performance.now()))
    return room
  }

  private run(name: string, room: HandWrittenRoom): void {
    if (room.players.length === 0) {
      this.rooms.delete(name)
      return
    }
    const nowMs = performance.now()
    const tickMs = 1000 / this.hz
    // Ticks are due at fixed intervals, even if this one was late. If the server is more than 4 ticks late, it skips
    // the missed ones.
    if (nowMs - room.dueMs > 4 * tickMs) room.dueMs = nowMs
    this.meter.tick(room.phase, room.tick, room.players.length, nowMs)
    room.step(1 / this.hz)
    if (this.ticksPerState === 1) this.broadcast(room.state(), room.players, name)
    else if (room.tick % this.ticksPerState === 0) this.broadcast(room.changes(), room.players, name)
    room.dueMs += tickMs
    setTimeout(() => this.run(name, room), Math.max(0, room.dueMs - performance.now()))
  }
}
