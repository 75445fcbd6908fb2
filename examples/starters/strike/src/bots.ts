/** The players that fill up the teams. They go from post to post, and fight the nearest enemy that they can see. */
import { clamp, defineBots, solidMesh } from 'tickmesh'
import { arena, marks } from './arena.ts'
import { type Aim, eyesOf, game, type Place } from './game.ts'
import { nextCorner } from './ways.ts'

const NAMES = ['Rivet', 'Sprocket', 'Widget', 'Gasket', 'Piston', 'Dynamo', 'Ratchet', 'Bolt']
/** Change these for easier or harder bots: ticks before the first shot, radians a tick, and radians beside the target. */
const SKILL = { reaction: 45, turn: 0.06, wobble: 0.08 }
const POSTS = marks('post').length > 0 ? marks('post') : marks('start')

interface Mind {
  yaw: number
  pitch: number
  /** For how many ticks it has seen an enemy. */
  alert: number
  post?: Place | undefined
  corner?: Place | undefined
}
const minds = new WeakMap<object, Mind>()

export const bots = defineBots(game, {
  fill: 8,
  options: (index) => ({ name: NAMES[index % NAMES.length] }),
  play(bot) {
    const { view, room, seat, index, seconds, random } = bot
    const me = view.soldier.ownedBy(seat)
    if (!me || me.health === 0) return void minds.delete(bot)
    const mind = minds.get(bot) ?? { yaw: bot.messages('spawned').at(-1)?.yaw ?? 0, pitch: 0, alert: 0 }
    minds.set(bot, mind)

    // It looks for its way ten times a second, each bot in another tick.
    if ((room.tick + index) % 6 === 0) {
      mind.corner = mind.post && nextCorner(me, mind.post)
      if (!mind.corner) mind.post = POSTS[Math.floor(random() * POSTS.length)]
    }

    const eyes = eyesOf(me)
    const enemy = [...view.soldier]
      .filter((other) => other.team !== me.team && other.health > 0 && other.shield === 0)
      .sort((a, b) => distance(me, a) - distance(me, b))
      .find((other) => canSee(eyes, eyesOf(other)))
    mind.alert = enemy ? mind.alert + 1 : 0
    const isReady = mind.alert > SKILL.reaction
    const wantsRocket =
      enemy !== undefined && me.rocketWait === 0 && distance(me, enemy) > 6 && Math.sin(seconds + index) > 0.9

    // The rifle aims at the chest, and a rocket at the feet.
    const sight = enemy
      ? aimAt(eyes, { x: enemy.x, y: enemy.y + (wantsRocket ? 0 : 0.65 * enemy.height), z: enemy.z })
      : { yaw: mind.corner ? aimAt(me, mind.corner).yaw : mind.yaw, pitch: 0 }
    const turn = shortWay(sight.yaw + SKILL.wobble * Math.sin(4 * seconds + index) - mind.yaw)
    mind.yaw += clamp(turn, -SKILL.turn, SKILL.turn)
    mind.pitch += 0.2 * (sight.pitch + 0.4 * SKILL.wobble * Math.sin(3 * seconds) - mind.pitch)
    const aim = { yaw: mind.yaw, pitch: mind.pitch }
    const fires = isReady && Math.abs(turn) < 0.1

    // It keeps to its way while it fights. The stick is relative to where it looks.
    const heading = mind.corner ? aimAt(me, mind.corner).yaw - mind.yaw : 0
    const pace = mind.corner ? (enemy ? 0.6 : 0.9) : 0
    return {
      ...aim,
      move: { x: -pace * Math.sin(heading), y: -pace * Math.cos(heading) },
      jump: pace > 0 && Math.hypot(me.vx, me.vz) < 0.5 && random() < 0.03,
      trigger: fires && (seconds + index / 3) % 1.2 < 0.7,
      rocket: fires && wantsRocket && aim,
    }
  },
})

const distance = (a: Place, b: Place) => Math.hypot(b.x - a.x, b.y - a.y, b.z - a.z)
const shortWay = (angle: number) => Math.atan2(Math.sin(angle), Math.cos(angle))

function aimAt(a: Place, b: Place): Aim {
  return { yaw: Math.atan2(a.x - b.x, a.z - b.z), pitch: Math.atan2(b.y - a.y, Math.hypot(b.x - a.x, b.z - a.z)) }
}

function canSee(a: Place, b: Place): boolean {
  const gap = distance(a, b)
  if (gap === 0 || gap > 26) return false
  return solidMesh(arena).ray(a.x, a.y, a.z, (b.x - a.x) / gap, (b.y - a.y) / gap, (b.z - a.z) / gap, gap) < 0
}
