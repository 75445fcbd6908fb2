/**
 * A shard, or a page with a lobby, that a test steers by messages. The same program runs on today's packages and on those of
 * the last release, so it uses only what both export.
 */
import { join, lobby } from '@tickmesh/client'
import { serve } from '@tickmesh/server'
import { defineGame, int, stick, text } from '@tickmesh/shared'

const physics = process.argv[3] === 'bodies' && (await import('tickmesh/physics2d')).physics2d({})
const barge = physics && {
  fields: physics.fields,
  body: physics.body({ shape: { kind: 'circle', radius: 1 }, mass: 1000 }),
  step: (body) => physics.force(body, 8, 0),
}

/** The players of a calm game never move, so its rooms can rest. */
let isCalm = false
/** Its players change their input in each tick, so that a room runs its ticks in groups. */
const isBusy = process.argv[3] === 'busy'

const game = defineGame({
  id: 'two-releases',
  // The last release needs this line.
  edition: 5,
  build: process.argv[2] || undefined,
  tickRate: isBusy ? 60 : 20,
  snapshotRate: isBusy ? 20 : 10,
  input: { move: stick() },
  messages: { toServer: { say: { line: text(20) } } },
  attributes: { room: { lines: [] } },
  entities: {
    ...(barge && { barge }),
    dot: {
      fields: { x: int(0, 1_000_000) },
      step(dot, { move }) {
        dot.x += move.x
      },
    },
  },
})

const rules = {
  onCreate(room) {
    room.setSeats(5)
    if (barge) room.spawn('barge', {})
  },
  onJoin: (room, { seat }) => void room.spawn('dot', { owner: seat }),
  messages: {
    say(room, _player, { line }) {
      addLine(room, line)
      if (line === 'ring') room.schedule('bell', 8_000, room.tick)
    },
  },
  timers: { bell: (room, fromTick) => addLine(room, `bell after ${room.tick - fromTick}`) },
}

function addLine(room, line) {
  room.setAttributes({ lines: [...room.attributes.lines, line] })
}

let server
let room
let hall
let called
let drawnX = 0
const problems = []

let inputMessages = 0
const sample = () => ({ move: { x: isCalm ? 0 : 1, y: isBusy ? ((room?.tick ?? 0) % 2) / 10 : 0 } })

/** Counts the input messages that the page sends. */
function counted(link) {
  const send = link.send.bind(link)
  link.send = (lane, bytes) => {
    if (lane === 'datagram') inputMessages++
    send(lane, bytes)
  }
  return link
}

const calls = {
  source: () => import.meta.resolve('@tickmesh/server'),
  async serve(name, seeds, ingress = 'redirect') {
    const keys = [Buffer.alloc(32, 9).toString('base64')]
    const standby = barge ? { build: 'the same game' } : {}
    server = await serve(game, rules, {
      host: '127.0.0.1',
      roomIdleMs: 120_000,
      log: ({ event }) => /other-version|not-deterministic|unreadable/.test(event) && problems.push(event),
      cluster: {
        cluster: 'mixed',
        name,
        port: 0,
        keys,
        join: seeds,
        rebalance: false,
        dashboard: false,
        standby,
        ingress,
      },
    })
    return { url: server.url, address: server.cluster.address }
  },
  shard(id) {
    const status = server.cluster.status()
    return {
      life: status?.life,
      members: status?.views.view?.members.length,
      hasLease: status?.views.leaseLeftMs > 0,
      standbys: status?.standby.rooms.find((each) => each.id === id)?.holders,
      tick: server.rooms.get(id)?.tick,
      skippedTicks: server.rooms.get(id)?.tick - status?.standby.rooms.find((each) => each.id === id)?.tick,
      dots: server.rooms.get(id) && [...server.rooms.get(id).world.dot].map(({ x }) => x),
      bargeX: server.rooms.get(id)?.world.barge?.at(0).x,
      seats: server.rooms.get(id)?.seats,
      listedSeats: server.cluster.lobby?.room(id)?.maxPlayers,
      problems,
    }
  },
  openRoom: async (id) => (await server.cluster.create({ id })).kind,
  stop: () => server.drain(),
  move: (id, to) => server.cluster.move(id, to),

  beCalm() {
    isCalm = true
  },
  async join(url, id) {
    room = await join(game, url, { room: id, retryMs: 20_000, sample, wrapLink: counted })
    room.onFrame((view) => {
      drawnX = [...view.dot].find(({ owner }) => owner !== room.seat)?.x ?? 0
    })
  },
  sent: () => ({ tick: room.tick, bytes: room.stats.bytesOut, inputMessages }),
  say: (line) => room.send('say', { line }),
  page: () => ({ seat: room.seat, open: room.open, lines: room.attributes.lines, drawnX }),

  async enter(url, name) {
    hall = await lobby(game, url, { name })
    hall.lines('all')
    hall.onCalled((place) => {
      called = place.room
    })
  },
  create: async (id) => (await hall.create({ room: id })).room,
  createParty: async () => (await hall.createParty()).code,
  joinParty: async (code) => (await hall.joinParty(code)).code,
  quickMatch: async () => (await hall.quickMatch({ attributes: { mode: 'quick' } })).room,
  chat: (line) => void hall.say('all', line),
  lobby: () => ({
    rooms: hall.rooms.map(({ id }) => id),
    party: hall.party?.members.length,
    lines: hall.lines('all').map((line) => line.text),
    called,
  }),
}

process.on('message', async ({ id, name, args }) => {
  try {
    process.send({ id, value: await calls[name](...args) })
  } catch (error) {
    process.send({ id, error: String(error) })
  }
})
process.on('disconnect', () => process.exit())
