/** The rules, which only the server runs: teams, damage, kill cams and rounds. */
import { defineRules, nameOf, type RulesRoomOf } from 'tickmesh'
import { arena, marks } from './arena.ts'
import { game, knock, type Place, type Soldier } from './game.ts'

export { bots } from './bots.ts'
export { game }

/** Offers UDP through WebRTC, so that a lost packet delays no others. Where that fails, players use a WebSocket. */
export const options = { webrtc: 'auto' as const }

type Room = RulesRoomOf<typeof game>

export const KILLS_TO_WIN = 40

export const rules = defineRules(game, {
  // Running matches go on in a new version of the game, with its level.
  upgrade: { level: () => arena },
  onCreate: (room) => room.setLevel(arena),

  onJoin(room, player) {
    player.setAttributes({ name: nameOf(player, { length: 12, fallback: 'Player' }) })
    const team = sizeOf(room, 'blue') > sizeOf(room, 'red') ? 'red' : 'blue'
    start(room, room.spawn('soldier', { owner: player.seat, team }))
  },

  commands: {
    hit(room, { by, victim, weapon, damage, ...push }) {
      const soldier = room.world.soldier.ownedBy(victim)
      if (!soldier || soldier.health === 0 || room.attributes.winner) return
      knock(soldier, push)
      room.emit('hurt', { by, victim })
      if (damage < soldier.health) soldier.health -= damage
      else kill(room, soldier, by, weapon)
    },
    died(room, { seat, weapon }) {
      const soldier = room.world.soldier.ownedBy(seat)
      if (soldier) kill(room, soldier, seat, weapon)
    },
  },

  timers: {
    killCam(room, data) {
      const { id, by } = data as { id: number; by: number }
      const victim = room.players.get(room.world.soldier.get(id)?.owner ?? 0)
      const killer = room.players.get(by)
      if (killer && !room.attributes.winner) victim?.watch(killer, { msAgo: 3_000 })
    },
    respawn(room, id) {
      const soldier = room.world.soldier.get(Number(id))
      if (soldier?.health === 0) start(room, soldier)
    },
    newRound(room) {
      room.setAttributes({ blue: 0, red: 0, winner: '' })
      for (const player of room.players.values()) player.setAttributes({ kills: 0, deaths: 0 })
      for (const soldier of room.world.soldier) start(room, soldier)
    },
  },
})

const sizeOf = (room: Room, team: string) => [...room.world.soldier].filter((other) => other.team === team).length

function start(room: Room, soldier: Soldier): void {
  const player = room.players.get(soldier.owner)
  // When people have come or gone, a bot of the larger team changes sides.
  const others = soldier.team === 'blue' ? 'red' : 'blue'
  if (player?.isBot && sizeOf(room, soldier.team) > sizeOf(room, others) + 1) soldier.team = others

  const starts = marks(`start-${soldier.team}`)
  const living = [...room.world.soldier].filter(({ health }) => health > 0)
  const spaceAt = ({ x, z }: Place) => Math.min(99, ...living.map((other) => Math.hypot(other.x - x, other.z - z)))
  const { x, y, z, yaw } = starts.reduce((best, next) => (spaceAt(next) > spaceAt(best) ? next : best))
  Object.assign(soldier, { x, y, z, vx: 0, vy: 0, vz: 0, health: 100, shield: 2, rocketWait: 0 })
  soldier.teleported()
  player?.watch(undefined)
  if (player) room.send(player, 'spawned', { yaw })
}

function kill(room: Room, soldier: Soldier, by: number, weapon: 'rifle' | 'head' | 'rocket' | 'fall'): void {
  const [victim, killer] = [room.players.get(soldier.owner), room.players.get(by)]
  soldier.health = 0
  victim?.setAttributes({ deaths: victim.attributes.deaths + 1 })
  room.broadcast('killed', { by, victim: soldier.owner, weapon })
  room.schedule('respawn', 4_000, soldier.id)
  if (!killer || killer === victim || room.attributes.winner) return

  // The kill cam begins a little later, so that it also shows the fall.
  room.schedule('killCam', 800, { id: soldier.id, by })
  killer.setAttributes({ kills: killer.attributes.kills + 1 })
  const team = soldier.team === 'blue' ? 'red' : 'blue'
  room.setAttributes({ [team]: room.attributes[team] + 1 })
  if (room.attributes[team] < KILLS_TO_WIN) return
  room.setAttributes({ winner: team })
  room.schedule('newRound', 8_000)
}
