/** Tests what interest management reveals through attachments to teammates and to hidden enemies. */
import { bool, defineGame, fixed, int, parentRef, teamOnly } from 'tickmesh'
import type { Room } from 'tickmesh/server'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'

const fields = { x: fixed(-500, 500, 1 / 16), y: fixed(-500, 500, 1 / 16), isSecret: bool(), parent: parentRef() }
const game = defineGame({
  id: 'scouts',
  input: {},
  entities: { scout: { fields: { ...fields, ammo: teamOnly(int(0, 9)) } }, thing: { fields } },
})

/** Ann and her teammate are far apart, and `visible` hides the enemy. `seen` returns the ids on Ann's screen. */
async function scouts() {
  const rooms: Room<NonNullable<typeof game.shape>>[] = []
  const onCreate = (room) => void rooms.push(room)
  const onJoin = (room, player) => {
    const { seat } = player
    player.team = seat === 3 ? 2 : 1
    room.spawn('scout', { owner: seat, x: seat === 2 ? 300 : 0, isSecret: seat === 3 })
  }
  const interest = { grid: { radius: 50, around: ['scout'] }, visible: (_room, _viewer, { isSecret }) => !isSecret }
  const lab = new Lab({ game, rules: { onCreate, onJoin, interest }, seed: 1 })
  const join = () => lab.join({ path: { rttMs: 20 } })
  const [client] = [await join(), await join(), await join()]
  let ids = new Set<number>()
  client.onFrame(({ scout, thing }) => {
    ids = new Set([...scout, ...thing].map(({ id }) => id))
  })
  const [room] = rooms
  const [ann, mate, enemy] = [...room.world.scout].sort((a, b) => a.owner - b.owner)
  const seen = async (...entities) => {
    await lab.run(400)
    return entities.map(({ id }) => ids.has(id))
  }
  return { room, ann, mate, enemy, seen }
}

describe('a teammate that is visible only for its teamOnly field', () => {
  it.each([false, true])(
    'shows its children, except secret ones (hidden by `visible`: %s)',
    { tags: ['long'] },
    async (isSecret) => {
      const { room, mate, seen } = await scouts()
      room.call(() => (mate.isSecret = isSecret))
      const bag = room.call(() => room.spawn('thing', { x: 300, parent: mate.id }))
      const tag = room.call(() => room.spawn('thing', { x: 300, parent: bag.id }))
      const bug = room.call(() => room.spawn('thing', { x: 300, parent: mate.id, isSecret: true }))
      const wire = room.call(() => room.spawn('thing', { x: 300, parent: bug.id }))
      expect(await seen(mate, bag, tag, bug, wire)).toEqual([true, true, true, false, false])
      room.call(() => (room.players.get(2).team = 2))
      expect(await seen(mate, bag, tag)).toEqual([false, false, false])
    },
  )

  it.each([false, true])('reveals neither its parent nor its siblings (secret parent: %s)', async (isSecret) => {
    const { room, mate, seen } = await scouts()
    const van = room.call(() => room.spawn('thing', { x: 300, isSecret }))
    const cargo = room.call(() => room.spawn('thing', { x: 300, parent: van.id }))
    const bag = room.call(() => room.spawn('thing', { x: 300, parent: mate.id }))
    room.call(() => (mate.parent = van.id))
    expect(await seen(mate, bag, van, cargo)).toEqual([true, true, false, false])
  })
})

it('a sticky bomb reveals a hidden enemy to its owner, but not once it is unowned', async () => {
  const { room, ann, enemy, seen } = await scouts()
  const bomb = room.call(() => room.spawn('thing', { owner: ann.owner, parent: enemy.id }))
  expect(await seen(bomb, enemy)).toEqual([true, true])
  room.call(() => (bomb.owner = 0))
  expect(await seen(bomb, enemy)).toEqual([false, false])
})
