/** The players that fill up the teams. They build their tower, and attack the other one when it is higher. */
import { defineBots } from 'tickmesh'
import { game } from './game.ts'
import { heightOf, topOf } from './stacks.ts'
import { distance, isOnPad, pads, type Spot } from './yard.ts'

const NAMES = ['Boxer', 'Pallet', 'Dolly', 'Jenga', 'Cargo']

export const bots = defineBots(game, {
  fill: 4,
  options: (index) => ({ name: NAMES[index % NAMES.length], bot: true }),
  play({ view, seat, index, seconds, random }) {
    const me = view.player.ownedBy(seat)
    if (!me) return {}
    const crates = [...view.crate]
    const inReach = crates.filter((crate) => !crate.held && Math.abs(crate.y - me.y + 0.2) < 0.5)
    const others = me.team === 'blue' ? 'red' : 'blue'
    const tower = topOf(me.team, crates)

    /** Walks until it is `near` the target, and there presses a button, after a moment of thought. */
    const goAnd = (button: 'grab' | 'fire', target: Spot, near: number) => {
      const aim = Math.atan2(target.z - me.z, target.x - me.x)
      const left = distance(me, target) - near
      if (left < 0) return { aim, [button]: random() < 0.05 }
      // It walks around crates, and tries the other side after some seconds. If it is stuck, it jumps.
      const isBlocked = left > 1 && inReach.some((crate) => isInWay(me, aim, crate))
      const way = aim + (isBlocked ? 1.4 * Math.sign(Math.sin(seconds + 2 * index)) : 0)
      const pace = Math.min(0.8, 0.3 + left / 2)
      const jump = Math.hypot(me.vx, me.vz) < 1 && random() < 0.04
      return { aim, move: { x: pace * Math.cos(way), y: pace * Math.sin(way) }, jump }
    }

    if (crates.some(({ carrier }) => carrier === me.id)) return goAnd('grab', tower ?? pads[me.team], 2.2)
    const theirs = topOf(others, crates)
    if (theirs && me.reload === 0 && heightOf(others, crates) > Math.max(4, heightOf(me.team, crates)))
      return goAnd('fire', theirs, 7)
    const [nearest] = inReach
      .filter((crate) => !tower || !isOnPad(crate, me.team) || distance(crate, tower) > 1.5)
      .sort((a, b) => distance(me, a) - distance(me, b))
    // On top of a pile there is nothing to lift, so it walks off.
    return nearest ? goAnd('grab', nearest, 1.6) : goAnd('grab', { x: pads[me.team].x, z: 5 }, 0)
  },
})

function isInWay(me: Spot, aim: number, crate: Spot): boolean {
  const [x, z] = [crate.x - me.x, crate.z - me.z]
  const ahead = x * Math.cos(aim) + z * Math.sin(aim)
  return ahead > 0 && ahead < 1.8 && Math.abs(z * Math.cos(aim) - x * Math.sin(aim)) < 1.1
}
