/**
 * The arena's rules, which run only on the server: where players spawn, who is hurt, who dies and who scores. They have
 * no variables of their own. All state is in entities, attributes and named timers, so that another shard can continue
 * the match.
 */
import type { Rules } from '@tickmesh/server'
import { hypot } from '@tickmesh/shared'
import type { ArenaShape } from './game.ts'
import { type ArenaPlayer, type ArenaRoom, blast, hurt } from './harm.ts'
import { duelPlaces, type Place, pickupPlaces, spawnPlaces } from './map.ts'
import { parseJoin } from './roster.ts'
import { MAX_PLAYERS, pickup, player } from './tuning.ts'

export interface ArenaOptions {
  /** `spread`: far from other players. `duel`: face to face in the middle, for tests and demonstrations. */
  readonly spawns: 'spread' | 'duel'
}

/** What the timer `respawn` gets as `data`. */
interface Dead {
  readonly seat: number
  readonly id: string
  readonly debug: boolean
}
/** What the timer `restock` gets as `data`. */
interface Taken {
  readonly pickup: number
}

export function arenaRules(options: ArenaOptions): Rules<ArenaShape> {
  function spawn(room: ArenaRoom, who: ArenaPlayer, debug: boolean): void {
    const place = options.spawns === 'duel' ? duelPlace(room) : freePlace(room)
    room.spawn('player', { owner: who.seat, x: place.x, y: place.y, shield: player.shieldTicks, debug })
  }

  return {
    onCreate(room) {
      for (const place of pickupPlaces) room.spawn('pickup', { x: place.x, y: place.y })
    },
    onJoin(room, who) {
      const { name, bot } = parseJoin(who.options)
      who.setAttributes({ name, bot, color: freeColor(room, who) })
      spawn(room, who, false)
      makePlace(room)
    },
    onDisconnect: makePlace,
    commands: {
      damage(room, { target, ...harm }) {
        const view = room.world.player.get(target)
        if (view !== undefined) hurt(room, view, harm)
      },
      blast,
      collect,
      rewound(room, { to, ...moment }) {
        const who = room.players.get(to)
        if (who !== undefined) room.send(who, 'rewound', moment)
      },
    },
    timers: {
      respawn(room, data) {
        const { seat, id, debug } = data as Dead
        const who = room.players.get(seat)
        if (who?.id === id) spawn(room, who, debug)
      },
      restock(room, data) {
        const back = room.world.pickup.get((data as Taken).pickup)
        if (back === undefined) return
        back.ready = true
        back.asleep = false
      },
    },
    messages: {
      debug(room, who, { on }) {
        for (const view of room.world.player) if (view.owner === who.seat) view.debug = on
      },
    },
  }
}

/** A wounded player takes a health pickup. The pickup then sleeps until the `restock` timer brings it back. */
function collect(room: ArenaRoom, { pickup: id, by }: { readonly pickup: number; readonly by: number }): void {
  const item = room.world.pickup.get(id)
  const view = room.world.player.get(by)
  if (item === undefined || !item.ready || view === undefined) return
  view.hp = Math.min(player.hp, view.hp + pickup.heal)
  item.ready = false
  item.asleep = true
  room.emit('heal', { target: view.id, x: item.x, y: item.y })
  room.schedule('restock', pickup.returnMs, { pickup: item.id })
}

/**
 * If the room is full, removes the bots that have lost their connection. Their process may have died with a server. If it
 * has not, they join again.
 */
function makePlace(room: ArenaRoom): void {
  if (room.players.size < MAX_PLAYERS) return
  for (const who of room.players.values())
    if (who.attributes.bot && !who.connected)
      room.kick(who, 'Another player needs the place of this bot.', { mayReturn: true })
}

/** The spawn place farthest from other players. A random bonus varies the choice between similar places. */
function freePlace(room: ArenaRoom): Place {
  let best = spawnPlaces[0] as Place
  let bestScore = -1
  for (const place of spawnPlaces) {
    let nearest = 1000
    for (const view of room.world.player) nearest = Math.min(nearest, hypot(view.x - place.x, view.y - place.y))
    const score = nearest + room.random() * 250
    if (score > bestScore) {
      best = place
      bestScore = score
    }
  }
  return best
}

function duelPlace(room: ArenaRoom): Place {
  const isFree = (place: Place) =>
    [...room.world.player].every((view) => hypot(view.x - place.x, view.y - place.y) > 100)
  return duelPlaces.find(isFree) ?? freePlace(room)
}

function freeColor(room: ArenaRoom, who: ArenaPlayer): number {
  const worn = new Set(
    [...room.players.values()].filter((other) => other !== who).map(({ attributes }) => attributes.color),
  )
  for (let color = 0; color < MAX_PLAYERS; color++) if (!worn.has(color)) return color
  return 0
}
