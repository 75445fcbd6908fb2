/** What exists on the pitch, and how it moves. The server and all pages run this, so that your own kick shows at once. */
import { button, defineGame, enumeration, hypot, int, publicInput, stick, text, timer } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { pitch, radius, scenery } from './pitch.ts'

const speed = { player: 250, kick: 650 }
/** How far from the player's edge a kick still reaches the ball. */
const REACH = 10
/** Players speed up and slow down within a fifth of a second. */
const runner = { mass: 4, drag: 5 }
/** Players and the ball slide along each other and along the walls. */
const smooth = { friction: 0, bounce: 0.2, turns: false }

const physics = physics2d({ unitsPerMetre: 100, reach: 800, topSpeed: 2000, scenery })

export const game = defineGame({
  id: 'football',
  tickRate: 60,
  snapshotRate: 20,
  maxPlayers: 10,
  // A page draws what its player can soon touch ahead of the server, and the rest as the server has sent it.
  predict: 'near',
  // Each change of a stick corrects the players who touch its owner, so a thumb's smallest moves are left out.
  input: { move: publicInput(stick({ tolerance: 0.05 })), kick: publicInput(button()) },
  events: { kick: {}, post: {}, goal: { team: enumeration('blue', 'red'), by: int(0, 10) } },
  messages: { toServer: { rename: { name: text(12) } } },
  attributes: {
    room: { blue: 0, red: 0, phase: 'play' as 'wait' | 'play' | 'goal' | 'over' },
    player: { name: '', isBot: false },
  },
  entities: {
    clock: { max: 1, fields: { left: timer(3600) } },
    player: {
      max: 10,
      fields: { ...physics.fields, team: enumeration('blue', 'red'), cooldown: timer(0.25) },
      body: physics.body({ shape: { kind: 'circle', radius: radius.player }, ...runner, ...smooth }),
      step(player, { move, kick }, ctx) {
        // At full speed, this force and the drag cancel each other.
        const force = runner.mass * runner.drag * speed.player
        physics.force(player, move.x * force, move.y * force)
        if (!kick || player.cooldown > 0) return
        for (const ball of ctx.world.ball) {
          const distance = hypot(ball.x - player.x, ball.y - player.y) || 1
          const isInGoal = Math.abs(ball.x) > pitch.halfLength
          if (isInGoal || distance > radius.player + radius.ball + REACH) continue
          // The ball goes away from the player, and to where the player runs.
          const x = (ball.x - player.x) / distance + move.x
          const y = (ball.y - player.y) / distance + move.y
          const power = speed.kick / (hypot(x, y) || 1)
          ball.vx = x * power
          ball.vy = y * power
          ball.lastKick = player.owner
          player.cooldown = 0.25
          ctx.emit('kick', {})
        }
      },
    },
    ball: {
      max: 1,
      fields: { ...physics.fields, lastKick: int(0, 10) },
      body: physics.body({ shape: { kind: 'circle', radius: radius.ball }, mass: 0.45, drag: 0.6, ...smooth }),
      onContact(ball, { id, type, speed }, ctx) {
        if (type === 'post' && speed > 100) ctx.emit('post', {})
        // Running with the ball counts as a kick, but stopping a shot does not.
        const player = ctx.world.player.get(id)
        if (player && speed < 200 && Math.abs(ball.x) < pitch.halfLength) ball.lastKick = player.owner
      },
    },
  },
})
