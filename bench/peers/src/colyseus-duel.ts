/**
 * The duel on Colyseus, with the prediction and lag compensation that https://docs.colyseus.io/netcode describes. Where
 * its docs offer a choice, this takes the one that favours its hits, latency or bytes.
 */
import { type Client as Player, Room } from '@colyseus/core'
import { schema, t } from '@colyseus/schema'
import { Client, Predict } from '@colyseus/sdk'
import { requestFrame } from '../../src/latency/display-timer.ts'
import {
  aimAt,
  DISTANCE,
  type Duellist,
  HEAD_RADIUS,
  keysAfter,
  type Screen,
  SNAPSHOT_RATE,
  type StartDuel,
  strafe,
  TICK_RATE,
} from '../../src/latency/duel/duel-rules.ts'
import { serveRoom } from './colyseus-listen.ts'

const Fighter = schema({ y: t.int16(), aim: t.angle(), turns: t.uint16() }, 'Fighter')
const DuelState = schema({ players: t.map(Fighter) }, 'DuelState')
const DuelInput = schema({ direction: t.int8(), turns: t.uint16(), aim: t.angle(), fire: t.boolean() }, 'DuelInput')

/** The default of 32 would drop inputs after a stall of half a second. This outlasts every stall that a connection survives. */
const BUFFERED_INPUTS = 1024
/** Tickmesh keeps a seat for this long by default. */
const GRACE_SECONDS = 15

export const start: StartDuel = async (referee, { delayMs = 100 }) => {
  // The SDK logs each attempt to reconnect.
  console.info = () => {}
  // When a client reconnects, the server reads this constant of a global that Node 20 lacks.
  if (!('WebSocket' in globalThis)) Object.assign(globalThis, { WebSocket: { OPEN: 1 } })
  let steps = 0
  class DuelRoom extends Room<{ state: InstanceType<typeof DuelState>; input: InstanceType<typeof DuelInput> }> {
    override state = new DuelState()
    override inputs = this.defineInput(DuelInput, { bufferMaxSize: BUFFERED_INPUTS })
    /** Both frameworks rewind by at most 500 ms by default. */
    readonly history = this.allowRewindState()

    override onCreate(): void {
      this.history.attachAll(this.state.players, { fields: ['y', 'turns'] })
      this.setFixedTimestep(({ dt }) => this.applyInputs(dt), TICK_RATE)
      this.patchRate = 1000 / SNAPSHOT_RATE
    }

    override onJoin({ sessionId }: Player): void {
      this.state.players.set(sessionId, new Fighter({ y: 0, aim: 0, turns: 0 }))
    }

    override onDrop(player: Player): void {
      this.allowReconnection(player, GRACE_SECONDS).catch(() => {})
    }

    /**
     * Applies all inputs that have arrived, so a stalled player stands still. With one input a tick, each stall would add
     * latency for good.
     */
    applyInputs(dt: number): void {
      for (const [id, player] of this.state.players)
        for (const { direction, turns, aim, fire } of this.inputs.get(id)) {
          if (fire) this.judgeShot(id, player.y, aim)
          strafe(player, { direction, turns }, dt)
          referee.onStep(id, steps++, player)
          player.aim = aim
        }
    }

    judgeShot(shooter: string, fromY: number, aim: number): void {
      for (const [id, rival] of this.state.players) {
        if (id === shooter) continue
        const { y, turns } = this.history.lastSeenBy(shooter).read(rival, ['y', 'turns'])
        const isHit = Math.abs((y - fromY) * Math.cos(aim) - DISTANCE * Math.sin(aim)) <= HEAD_RADIUS
        referee.onShot(isHit ? { victim: id, y, turns } : undefined)
      }
    }
  }

  const { port } = await serveRoom(DuelRoom)
  return { port, join: (port, screen) => join(port, screen, delayMs) }
}

async function join(port: number, screen: Screen, delay: number): Promise<Duellist> {
  const room = await new Client(`http://127.0.0.1:${port}`).joinOrCreate('game', { room: 'duel' }, DuelState)
  let hasLeft = false
  room.onLeave(() => {
    hasLeft = true
  })
  const own = await new Promise<InstanceType<typeof Fighter>>((resolve) =>
    room.onStateChange(({ players }) => {
      const player = players.get(room.sessionId)
      if (player) resolve(player)
    }),
  )
  const predict = Predict.get(room, { mode: 'lerp', delay })
  predict.attachAll('players', { mode: 'lerp', fields: ['y', 'turns'] })
  const input = room.input({ type: DuelInput, allowRewind: ({ fire }) => fire })
  const predicted = predict.reconciler(own, {
    input,
    fields: ['y'],
    step: ({ dt }, player, keys) => strafe(player, keys, dt),
  })
  const waitingShots: number[] = []
  let [turns, corrections, redials] = [0, 0, 0]
  room.onDrop(() => void redials++)

  const frame = (frameMs: number): void => {
    const yBefore = predicted.state.y
    const steps = predict.tick(frameMs)
    if (predicted.state.y !== yBefore) corrections++
    const rival = [...room.state.players.values()].find((player) => player !== own)
    const rivalY = rival ? predict.value(rival, 'y') : 0
    for (let step = 0; step < steps; step++) {
      // The SDK stamps an input when it is sent, and the server shoots from the simulated position. So the bot aims
      // from there, at the rival of this very frame. A player aims by the frame before instead.
      const offset = waitingShots.shift()
      const aim = aimAt(predicted.state.y, rivalY, offset)
      Object.assign(input.data, { ...keysAfter(turns), aim, fire: offset !== undefined })
      input.send()
    }
    screen.drawSelf(predicted.value('y'))
    if (rival) screen.drawRival(rivalY, predict.value(rival, 'turns'))
    requestFrame(screen.displayHz, frame)
  }
  requestFrame(screen.displayHz, frame)

  return {
    id: room.sessionId,
    turn: () => void turns++,
    fire: (offset) => void waitingShots.push(offset),
    corrections: () => corrections,
    redials: () => redials,
    isConnected: () => !hasLeft,
  }
}
