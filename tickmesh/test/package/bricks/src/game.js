import { TUNING } from '@studio/tuning'
import { axis, bool, boxesOverlap, defineGame, fixed, grid, groundedFlag, int, moveBox, press } from 'tickmesh'
import { BRICK, COINS, EMPTY, HEIGHT, LEDGE, TILE, WIDTH } from './level.js'

const HERO = {
  width: 24,
  height: 30,
  gravity: TUNING.gravity,
  arcade: { dragX: TUNING.drag, maxVelocityX: TUNING.runSpeed },
  solidGrid: 'tiles',
  solidCell: (tile) => (tile === LEDGE ? 'oneWay' : tile !== EMPTY),
}
const COIN = { width: 16, height: 16 }
const BOUNDS = [
  { x: -TILE / 2, y: HEIGHT / 2, width: TILE, height: HEIGHT },
  { x: WIDTH + TILE / 2, y: HEIGHT / 2, width: TILE, height: HEIGHT },
  { x: WIDTH / 2, y: -TILE / 2, width: WIDTH, height: TILE },
]
const position = { x: fixed(0, WIDTH, 1 / 1024), y: fixed(0, HEIGHT, 1 / 1024) }
const speed = fixed(-1000, 1000, 1 / 1024)

function breakBricksAbove(hero, ctx) {
  const row = (hero.y - HERO.height / 2 - 1) / TILE
  for (const side of [-1, 1]) {
    const column = (hero.x + side * (HERO.width / 2 - 1)) / TILE
    if (ctx.world.tiles.get(column, row) !== BRICK) continue
    ctx.world.tiles.set(column, row, EMPTY)
    ctx.emit('smash', {})
  }
}

export const game = defineGame({
  id: 'bricks',
  maxPlayers: 4,
  input: { run: axis(), jump: press() },
  grids: { tiles: grid(WIDTH / TILE, HEIGHT / TILE, int(EMPTY, LEDGE, { initial: EMPTY }), { cellSize: TILE }) },
  events: { smash: {} },
  attributes: { room: { finalScores: null } },
  predict: (entity, seat) => entity.type === 'coin' || entity.owner === seat,
  entities: {
    coin: { fields: position },
    hero: {
      fields: {
        ...position,
        vx: speed,
        vy: speed,
        grounded: groundedFlag(),
        bumped: bool(),
        score: int(0, COINS.length),
      },
      motion(hero, { run }, dt) {
        const blocked = moveBox(hero, dt, BOUNDS, HERO, TUNING.acceleration * run)
        hero.grounded = blocked.down
        hero.bumped = blocked.up
      },
      step(hero, { jump }, ctx) {
        if (jump > 0 && hero.grounded) hero.vy = -TUNING.jumpSpeed
        ctx.move(hero)
        if (hero.bumped) breakBricksAbove(hero, ctx)
        for (const coin of ctx.world.coin) {
          if (!boxesOverlap(hero, HERO, coin, COIN)) continue
          ctx.despawn(coin)
          hero.score += 1
        }
      },
    },
  },
})
