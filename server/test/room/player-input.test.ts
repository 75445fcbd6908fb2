import { ByteWriter, createInputHead, INPUT, InputRing } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { makeGameCodecs } from '../../src/room/connection/game-codecs.ts'
import { SnapshotAckTracker } from '../../src/room/connection/snapshot-ack-tracker.ts'
import { ACK_IMPOSSIBLE } from '../../src/room/inputs/cheat-suspicion-counters.ts'
import { PlayerInput } from '../../src/room/inputs/player-input.ts'
import { readSeatRow } from '../../src/room/match/seat-presence.ts'
import { RawClient } from '../raw-client.ts'
import { walkers } from '../test-game.ts'
import { KeptLink, partsOf, TICK_MS } from './parts-rig.ts'

const tools = makeGameCodecs(walkers)

/** The inputs of the player in seat 1. The newest tick that has run is 0. */
function playerInput() {
  const { match, time } = partsOf()
  const { sim, window } = match
  const snapshots = new SnapshotAckTracker(0, 0)
  const input = new PlayerInput(walkers, snapshots, { tick: 0, window, maxRewindMs: 500 }, 0)
  const link = new KeptLink()
  const client = new RawClient(walkers, link)
  /** The message for `tick` arrives so many ms before the tick is due. */
  const receive = (tick: number, move: number, fire = 0, earlyMs = 20, computed = tick - 1): boolean => {
    client.input(tick, [move], [fire])
    input.receivedAtMs = tick * TICK_MS - earlyMs
    return input.receive(link.sent.at(-1)?.subarray(0) ?? new Uint8Array(0), tools, computed, time, true)
  }
  /** Runs `tick`, and returns what the player holds and presses in it. */
  const used = (tick: number): { readonly move: number; readonly fire: number } => {
    sim.inputs.clear()
    input.resolve(tick, 1, sim)
    const row = new Int32Array(walkers.inputWidth)
    readSeatRow(walkers, sim.world.ints, 1, row)
    return { move: row[0] ?? 0, fire: sim.inputs.pressed[walkers.presses.length] ?? 0 }
  }
  /** An input that holds arrives when `computed` is the newest tick that has run. */
  const hold = (tick: number, move: number, computed: number, ordered = true): boolean => {
    const ring = new InputRing(walkers)
    ring.rows[ring.rowOffset(ring.slotFor(tick))] = move
    const bytes = new Uint8Array(64)
    const writer = new ByteWriter().start(bytes)
    writer.u8(INPUT)
    tools.inputCodec.encode(writer, ring, { ...createInputHead(walkers), newestTick: tick, holds: true })
    input.receivedAtMs = computed * TICK_MS
    return input.receive(bytes.subarray(0, writer.position), tools, computed, time, ordered)
  }
  return { input, snapshots, receive, hold, used }
}

it('each input is used in its own tick, and its presses once', () => {
  const { input, receive, used } = playerInput()
  expect([receive(1, 5, 1), receive(2, 9)]).toEqual([true, true])
  expect([used(1), used(2), used(3)]).toEqual([
    { move: 5, fire: 1 },
    { move: 9, fire: 0 },
    { move: 9, fire: 0 },
  ])
  expect([input.hasPlayed, input.buffer.late.inputs]).toEqual([true, 0])
})

it.each([
  ['an ordered link', true, 0b1111_1100, 15],
  ['datagrams, where no input holds', false, 0b1000_0000, 10],
])(
  'an input that holds counts for its next ticks, and is repeated after them, on %s',
  (_name, ordered, mask, moves) => {
    const { input, hold, used } = playerInput()
    expect(hold(1, 5, 0, ordered)).toBe(true)
    const ticks = Array.from({ length: 8 }, (_, n) => used(n + 1))
    expect(input.buffer.usedMask).toBe(mask)
    for (let tick = 9; tick <= 20; tick++) ticks.push(used(tick))
    expect(ticks.filter(({ move }) => move === 5)).toHaveLength(moves)
  },
)

it('a change that comes late marks the ticks since its own as missed, and applies in the next one', () => {
  const { input, hold, used } = playerInput()
  hold(1, 5, 0)
  for (let tick = 1; tick <= 4; tick++) used(tick)
  hold(3, 9, 4)
  expect([used(5).move, input.buffer.usedMask, input.buffer.late.inputs]).toEqual([9, 0b11001, 1])
})

it('a late input counts as a correction only if the server has used another one', () => {
  const { input, receive, used } = playerInput()
  receive(1, 5, 0)
  for (let tick = 1; tick <= 4; tick++) used(tick)
  receive(2, 5, 0, -20, 4)
  expect([input.buffer.late.inputs, input.buffer.late.corrections]).toEqual([1, 0])
  receive(3, 9, 0, -20, 4)
  expect([input.buffer.late.inputs, input.buffer.late.corrections]).toEqual([2, 1])
})

it('an input that was left out is not late if the client sends it after all', () => {
  const { input, hold, receive, used } = playerInput()
  hold(1, 5, 0)
  for (let tick = 1; tick <= 4; tick++) used(tick)
  receive(3, 5, 0, -20, 4)
  expect([input.buffer.usedMask, input.buffer.late.inputs]).toEqual([0b1111, 0])
})

it('without new inputs, the player goes on for 150 ms and then stands still', () => {
  const { receive, used } = playerInput()
  receive(1, 7)
  const moves = Array.from({ length: 15 }, (_, n) => used(n + 1).move)
  expect(moves.lastIndexOf(7) + 1).toBe(1 + 9)
  expect(moves.at(-1)).toBe(0)
})

it('a late press counts in the next tick, but not after more than 500 ms', () => {
  const { input, receive, used } = playerInput()
  for (let tick = 1; tick <= 10; tick++) used(tick)
  receive(8, 0, 1, -60, 10)
  expect(used(11).fire).toBe(1)
  for (let tick = 12; tick <= 60; tick++) used(tick)
  receive(20, 0, 1, -700, 60)
  expect([used(61).fire, input.buffer.refusedPresses]).toEqual([0, 1])
})

it('a press that comes exactly 500 ms late, 30 ticks, still counts and is judged by the view of then', () => {
  const { match } = partsOf()
  match.begin(61)
  expect(match.window.oldestView).toBe(31)
  const late = (pressTick: number) => {
    const { receive, used } = playerInput()
    for (let tick = 1; tick <= 60; tick++) used(tick)
    receive(pressTick, 0, 1, -500, 60)
    return used(61).fire
  }
  expect([late(31), late(30)]).toEqual([1, 0])
})

it('bytes that are no input change nothing', () => {
  const { input } = playerInput()
  const { time } = partsOf()
  expect(input.receive(Uint8Array.of(1, 255, 255, 255), tools, 0, time, true)).toBe(false)
  expect(input.hasPlayed).toBe(false)
})

it('an acknowledgement of a snapshot that was never sent is suspicious', () => {
  const { input, snapshots, receive } = playerInput()
  snapshots.snapshotSent(3, 50, -1)
  receive(4, 0)
  expect(input.suspicion.totals[ACK_IMPOSSIBLE]).toBe(0)
  input.receivedAtMs = 100
  const head = { ...tools.inputHead, ackTick: 40 }
  input.readHead(head, true)
  expect([input.suspicion.totals[ACK_IMPOSSIBLE], snapshots.ackTick]).toEqual([1, -1])
})
