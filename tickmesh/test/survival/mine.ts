/**
 * Each dig moves a gem from the room to the player's character, so both must always have the same count. A backend books
 * each dig, each player's wage, and each match's result.
 */
import { existsSync, writeFileSync } from 'node:fs'
import { defineCharacter, defineGame, defineRules, int, request } from 'tickmesh'

/** What is wrong with this release. For a deploy, builds.ts edits this line and builds again. */
const mistake = process.env.MISTAKE ?? 'none'
/** The rooms that have thrown in this process. */
const thrown = new Set<string>()
const bag = defineCharacter({ initial: { gems: 0 } })

export const game = defineGame({
  id: 'mine',
  build: 'one',
  tickRate: 20,
  input: {},
  entities: {},
  attributes: { room: { dug: 0, marks: 0, isDoomed: false } },
  messages: {
    toServer: {
      dig: request({}, { dug: int(0, 999), gems: int(0, 999), pid: int(0, 2 ** 23) }),
      mark: request({}, { marks: int(0, 999) }),
      save: request({}, {}),
      finish: {},
      slip: {},
      hang: {},
      stall: {},
      reject: {},
      exit: {},
      doom: {},
    },
  },
})

function fail(room: string): never {
  thrown.add(room)
  throw new Error('a mistake in the game')
}

export const rules = defineRules(game, {
  character: bag,
  messages: {
    dig(room, player) {
      room.setAttributes({ dug: room.attributes.dug + 1 })
      room.effect('book', `${room.id}: dig ${room.attributes.dug}`)
      return { dug: room.attributes.dug, gems: bag.change(player, (own) => ++own.gems), pid: process.pid }
    },
    /** Changes the match, but saves nothing. */
    mark(room) {
      room.setAttributes({ marks: room.attributes.marks + 1 })
      return { marks: room.attributes.marks }
    },
    save: (room) => room.save(),
    finish: (room) => room.close(),
    slip: (room) => void room.schedule('slip', 0),
    stall() {
      if (existsSync('has-stalled')) return
      writeFileSync('has-stalled', '')
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 8_000)
    },
    hang: (room) => void room.schedule('hang', 500),
    reject: (room) => void room.schedule('reject', 500),
    exit: (room) => void room.schedule('exit', 500),
    doom: (room) => void room.schedule('doom', 500),
  },
  // One broken timer does not point to the release, but an `onTick` that keeps throwing does.
  ...(mistake === 'doomThrows' && {
    onTick: (room) => void (room.attributes.isDoomed && fail(room.id)),
  }),
  timers: {
    exit: () => process.exit(1),
    doom: (room) => (mistake === 'doomExits' ? process.exit(1) : room.setAttributes({ isDoomed: true })),
    slip: (room) => void (thrown.has(room.id) || fail(room.id)),
    hang() {
      for (;;) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50)
    },
    reject(room) {
      room.schedule('reject', 500)
      void Promise.reject(new Error('a promise that no code awaits'))
    },
  },
  onRestore(room) {
    if (mistake === 'onRestore') fail(room.id)
    if (mistake === 'exit') process.exit(1)
    while (mistake === 'hang') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50)
  },
  onLeave: (room, player) => void room.effect('book', `${room.id}: wage for ${bag.of(player).gems}`),
  onDispose: (room) => void room.effect('book', `${room.id}: result`),
  effects: {
    async book({ id, data }) {
      const { ok } = await fetch(`${process.env.BACKEND}`, { method: 'POST', body: JSON.stringify({ id, data }) })
      if (!ok) throw new Error('the answer is lost')
    },
  },
})

export const options = { authenticate: ({ auth }) => ({ id: auth }), limits: { maxBusyShare: 1 } }
