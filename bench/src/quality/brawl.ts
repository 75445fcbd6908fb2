/**
 * The game of the quality bench: fighters steer, shoot rays at each other, and launch rockets that push everyone near
 * the blast. Clients predict how their own player moves and shoots. Hits and pushes are computed only on the server, so
 * clients must correct their predictions after these.
 */
import type { Rules } from '@tickmesh/server'
import {
  angle,
  axis2,
  circle,
  clamp,
  cos,
  defineGame,
  type EntityBase,
  entityRef,
  int,
  press,
  sin,
} from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { moverFields, place, rocketFields, rocketMotion, steer } from '../lab/steering.ts'

export const ARENA_SIZE = 1200
export const FIGHTER_RADIUS = 20
export const RANGE = 1000
const BLAST_RADIUS = 160
const BLAST_SPEED = 240
const STEERING = { size: ARENA_SIZE, push: 1500, drag: 4, top: 900 }

/**
 * Called for each shot, on the client and on the server. `hit` is the id of the fighter that was hit, or 0 for a miss.
 */
export type ShotWitness = (
  shooter: EntityBase & { readonly aim: number },
  predicting: boolean,
  tick: number,
  hit: number,
) => void

/** Callbacks that tell the bench what happens on the server. `seat` is the seat of the player to whom it happened. */
export interface BrawlWitness {
  onTick(tick: number): void
  onHurt(seat: number, tick: number): void
  onPushed(seat: number, tick: number): void
  onClamped(seat: number, tick: number): void
}

/** A `predict` function makes the server guess late inputs for good, even if it chooses what `'own'` does. */
export function makeBrawl(onShot: ShotWitness, runsLateInputs = true) {
  return defineGame({
    id: 'brawl',
    tickRate: 60,
    snapshotRate: 20,
    maxPlayers: 16,
    predict: runsLateInputs ? 'own' : (entity, seat) => entity.owner === seat,
    input: { move: axis2(), aim: angle(12), fire: press(), rocket: press() },
    events: { exploded: { rocket: entityRef(), x: place(ARENA_SIZE), y: place(ARENA_SIZE) } },
    commands: {
      damage: { target: entityRef(), amount: int(0, 100) },
      blast: { x: place(ARENA_SIZE), y: place(ARENA_SIZE) },
    },
    entities: {
      fighter: {
        max: 16,
        fields: {
          ...moverFields(ARENA_SIZE),
          aim: angle(12),
          hp: int(0, 100, { initial: 100 }),
          shots: int(0, 65_535),
        },
        hitbox: circle(FIGHTER_RADIUS),
        motion(p, held, dt) {
          steer(p, held.move, dt, STEERING)
        },
        step(p, input, ctx) {
          p.aim = input.aim
          ctx.move(p)
          if (input.fire > 0) {
            p.shots = (p.shots + input.fire) % 65_536
            const hit = ctx.seenBy(p).raycast(p, p.aim, { maxDistance: RANGE })
            onShot(p, ctx.predicting, ctx.tick, hit?.id ?? 0)
            if (hit) ctx.command('damage', { target: hit.id, amount: 10 })
          }
          if (input.rocket > 0 && ctx.canSpawn('rocket'))
            ctx.spawn('rocket', { x: p.x, y: p.y, vx: cos(p.aim) * 500, vy: sin(p.aim) * 500, fuse: 60 })
        },
      },
      rocket: {
        max: 128,
        fields: rocketFields(ARENA_SIZE),
        motion: rocketMotion(),
        step(r, _input, ctx) {
          ctx.move(r)
          r.fuse -= 1
          if (r.fuse > 0) return
          ctx.emit('exploded', { rocket: r.id, x: r.x, y: r.y })
          ctx.command('blast', { x: r.x, y: r.y })
          ctx.despawn(r)
        },
      },
    },
  })
}

export type Brawl = ShapeOf<ReturnType<typeof makeBrawl>>

export function brawlRules(witness: BrawlWitness): Rules<Brawl> {
  return {
    onJoin(room, { seat }) {
      room.spawn('fighter', { owner: seat, x: Math.min(ARENA_SIZE, 150 + 120 * seat), y: 200 + 97 * ((seat * 5) % 8) })
    },
    onTick(room) {
      witness.onTick(room.tick)
    },
    onSuspicion(room, { seat }, { kind }) {
      if (kind === 'stamp-clamped') witness.onClamped(seat, room.tick)
    },
    commands: {
      damage(room, { target, amount }) {
        const victim = room.world.fighter.get(target)
        if (victim === undefined) return
        victim.hp = victim.hp > amount ? victim.hp - amount : 100
        witness.onHurt(victim.owner, room.tick)
      },
      blast(room, { x, y }) {
        for (const fighter of room.world.fighter) {
          const dx = fighter.x - x
          const dy = fighter.y - y
          const distance = Math.sqrt(dx * dx + dy * dy)
          if (distance > BLAST_RADIUS) continue
          const push = (BLAST_SPEED * (1 - distance / BLAST_RADIUS)) / Math.max(1, distance)
          fighter.vx = clamp(fighter.vx + dx * push, -1024, 1024)
          fighter.vy = clamp(fighter.vy + dy * push, -1024, 1024)
          witness.onPushed(fighter.owner, room.tick)
        }
      },
    },
  }
}
