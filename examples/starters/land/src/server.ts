/** What only the server decides: where players begin, which trails are cut, the scores and the rounds. */
import { defineRules, nameOf, type RulesRoomOf, type ShapeOf, type ViewOf } from 'tickmesh'
import { game, NAME_LENGTH } from './game.ts'
import { around, eachCellOf, type Point, SIZE } from './ground.ts'

export { bots } from './bots.ts'
export { game }

/** Offers UDP through WebRTC, so that a lost packet delays no others. Where that fails, players use a WebSocket. */
export const options = { webrtc: 'auto' as const }

type Room = RulesRoomOf<typeof game>
type Runner = ViewOf<ShapeOf<typeof game>, 'runner'>

const ROUND_SECONDS = 240
/** In cells: the radius of a new home, and how near a runner must come to a trail to cut it. */
const HOME = 6
const REACH = 1.5

export const rules = defineRules(game, {
  onCreate(room) {
    room.spawn('clock')
    newRound(room)
  },

  onJoin(room, player) {
    const { seat } = player
    const runner = room.spawn('runner', { owner: seat, name: nameOf(player, { maxLength: NAME_LENGTH }) })
    // Land stays when its player leaves. A bot in that seat goes on with it, also after a server has failed.
    const { land, winner } = room.attributes
    if (player.isBot && land[seat] && !winner) eachCellOf(room.world.ground, seat, 1, (x, y) => put(runner, { x, y }))
    else begin(room, runner)
  },

  messages: {
    rename(room, player, { name }) {
      const runner = room.world.runner.ownedBy(player.seat)
      if (runner) runner.name = nameOf(player, { given: name, maxLength: NAME_LENGTH })
    },
  },

  commands: { take: (room, { by, from, cells }) => count(room, by, from, cells) },

  onTick(room) {
    const { land, winner } = room.attributes
    if (winner) return
    for (const runner of room.world.runner) {
      if (runner.state === 'out') continue
      if (!land[runner.owner]) knockOut(room, runner, 0)
      for (const other of room.world.runner) {
        if (other.id !== runner.id && other.state === 'running' && isOnTrail(other, runner))
          knockOut(room, runner, other.owner)
      }
    }
    if (room.world.clock.at(0).left > 0) return
    const [best] = [...room.world.runner].sort((a, b) => (land[b.owner] ?? 0) - (land[a.owner] ?? 0))
    for (const runner of room.world.runner) stop(runner)
    room.setAttributes({ winner: best?.owner ?? 1 })
    room.schedule('newRound', 6000)
  },

  timers: {
    newRound,
    comeBack(room, id) {
      const runner = room.world.runner.get(Number(id))
      if (runner?.state === 'out') begin(room, runner)
    },
  },
})

function newRound(room: Room) {
  room.world.ground.fill(0, 0, SIZE, SIZE, 0)
  room.setAttributes({ land: new Array(game.maxPlayers + 1).fill(0), winner: 0 })
  room.world.clock.at(0).left = ROUND_SECONDS
  for (const runner of room.world.runner) begin(room, runner)
}

/** Gives a runner a small round home, on free ground if a few tries find some. */
function begin(room: Room, runner: Runner) {
  if (room.attributes.winner) return
  const { ground } = room.world
  clearLand(room, runner.owner)
  // Players begin in the middle half, so that they meet soon.
  const somewhere = () => room.randomInt(Math.floor(SIZE / 4), Math.floor((3 * SIZE) / 4))
  let home = { x: 0, y: 0 }
  for (let tries = 0, taken = 1; tries < 20 && taken > 0; tries++) {
    home = { x: somewhere(), y: somewhere() }
    taken = 0
    around(home, 2 * HOME, (x, y) => (taken += ground.get(x, y)))
  }
  around(home, HOME, (x, y) => {
    if (Math.hypot(x - home.x, y - home.y) > HOME + 0.4) return
    count(room, runner.owner, ground.get(x, y), 1)
    ground.set(x, y, runner.owner)
  })
  put(runner, home)
}

function put(runner: Runner, { x, y }: Point) {
  Object.assign(runner, { x: x + 0.5, y: y + 0.5, state: 'ready' })
  runner.teleported()
}

function stop(runner: Runner) {
  runner.state = 'out'
  runner.trail.clear()
}

function knockOut(room: Room, runner: Runner, by: number) {
  stop(runner)
  clearLand(room, runner.owner)
  room.emit('out', { seat: runner.owner, by, x: runner.x, y: runner.y })
  room.schedule('comeBack', 2500, runner.id)
}

function clearLand(room: Room, seat: number) {
  const { ground } = room.world
  const cells = room.attributes.land[seat] ?? 0
  eachCellOf(ground, seat, cells, (x, y) => ground.set(x, y, 0))
  count(room, 0, seat, cells)
}

/** Keeps the scores in step with the ground, so that nothing has to count 360,000 cells. */
function count(room: Room, by: number, from: number, cells: number) {
  const { land } = room.attributes
  if (by) land[by] = (land[by] ?? 0) + cells
  if (from) land[from] = (land[from] ?? 0) - cells
  room.setAttributes({ land })
}

function isOnTrail({ x, y }: Point, { trail }: Runner): boolean {
  for (let index = 0, point = trail.at(0); point; point = trail.at(index)) {
    const beyond = Math.hypot(point.x - x, point.y - y) - REACH
    if (beyond <= 0) return true
    // Points are less than 2 cells apart, so those after a distant one are distant, too.
    index += Math.ceil(beyond / 2)
  }
  return false
}
