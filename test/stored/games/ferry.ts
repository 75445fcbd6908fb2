/**
 * Attachments: sailors ride and jump on a turning raft, carry pots, and shoot at all of these. `grounded` is a plain field.
 * Stored files belong to this game, so it must not change.
 */
import {
  angle,
  bool,
  circle,
  cos,
  defineGame,
  defineRules,
  entityRef,
  fixed,
  hypot,
  int,
  NO_ENTITY,
  parentRef,
  placeIndex,
  press,
  sin,
  stick,
} from 'tickmesh'

const place = fixed(-64, 64, 1 / 256)
const sum = int(0, 1_000_000)
const add = (total: number, value: number) => (total + Math.floor(Math.abs(value) * 256)) % 1_000_000

/** With `isPredicted`, every client predicts the raft, and the game has an event. */
export function ferryWith(options: object, hasBug: boolean, isPredicted: boolean) {
  const game = defineGame({
    ...options,
    id: 'ferry',
    tickRate: 30,
    snapshotRate: 15,
    ...(isPredicted && {
      inputDelayTicks: 1,
      events: { shot: { target: entityRef() } },
      predict: ({ type, owner }: { type: string; owner: number }, seat: number) => type !== 'sailor' || owner === seat,
    }),
    input: { move: stick(), act: press(), jump: press(), fail: press() },
    attributes: { player: { name: '' } },
    entities: {
      raft: {
        max: 1,
        fields: { x: place, y: place, heading: angle(14) },
        hitbox: circle(0.5),
        step(raft, _input, ctx) {
          raft.x = 3 * cos(ctx.tick / 30)
          raft.y = 3 * sin(ctx.tick / 40)
          raft.heading += 0.004
        },
      },
      sailor: {
        max: 4,
        fields: {
          x: place,
          y: place,
          deck: parentRef({ turns: true }),
          grounded: bool(true),
          airTicks: int(0, 20),
          ranges: sum,
          seen: sum,
        },
        hitbox: circle(1),
        step(sailor, { move, act, jump, fail }, ctx) {
          if (hasBug && fail && !ctx.predicting) throw new Error(`seat ${sailor.owner} failed in tick ${ctx.tick}`)
          const raft = ctx.world.raft.at(0)
          // The third sailor only rides.
          if (sailor.owner !== 3) {
            sailor.x += move.x / 8 + (raft.x - sailor.x) / 64
            sailor.y += move.y / 8 + (raft.y - sailor.y) / 64
          }
          if (jump && sailor.grounded && sailor.owner !== 3 && ctx.tick % 3 === 0) {
            sailor.grounded = false
            sailor.airTicks = 10
            sailor.deck = NO_ENTITY
          } else if (sailor.airTicks > 0) sailor.airTicks--
          else {
            sailor.grounded = true
            sailor.deck = hypot(raft.x - sailor.x, raft.y - sailor.y) < 5 ? raft.id : NO_ENTITY
          }
          const pot = ctx.world.pot.ownedBy(sailor.owner)
          if (pot !== undefined && jump && ctx.tick % 3 === 1)
            pot.carrier = pot.carrier === sailor.id ? raft.id : sailor.id
          if (!act) return
          const seen = ctx.seenBy(sailor)
          const hit = seen.raycast(sailor, ctx.tick)
          sailor.ranges = add(sailor.ranges, hit?.distance ?? 0)
          for (const other of seen.world.sailor) sailor.seen = add(sailor.seen, other.x + (other.grounded ? 0 : 100))
          for (const other of seen.world.pot) sailor.seen = add(sailor.seen, other.y)
          if (isPredicted && hit !== undefined) ctx.emit('shot' as never, { target: hit.id } as never)
        },
      },
      pot: { max: 4, fields: { x: place, y: place, carrier: parentRef({ turns: true }) }, hitbox: circle(0.75) },
      // Only its index names its position.
      flag: {
        max: 1,
        fields: { column: place, line: place, mast: parentRef() },
        index: placeIndex({ x: 'column', y: 'line' }),
      },
    },
  })
  const rules = defineRules(game, {
    onCreate: (room) => void room.spawn('flag', { column: 3, mast: room.spawn('raft', { x: 3 }).id }),
    onJoin(room, player) {
      const { seat } = player
      const raft = room.world.raft.at(0)
      player.setAttributes({ name: `player ${seat}` })
      room.spawn('sailor', { owner: seat, x: raft.x + 2 * cos(2 * seat), y: raft.y + 2 * sin(2 * seat) })
      room.spawn('pot', { owner: seat, x: raft.x + seat, y: raft.y - 1, carrier: raft.id })
    },
  })
  return { game, rules }
}

export const programWith = (options: object, hasBug: boolean) => ferryWith(options, hasBug, false)
