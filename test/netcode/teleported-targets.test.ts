/** Every kind of hit says whether its target has teleported since the shooter saw it. */
import { circle, defineGame, fixed, int, openJournal, parts, press, Replay, sphere } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'

const place = fixed(0, 100, 1 / 16)
const fields = { x: place, y: place, z: place }
const flagOf = (hit?: { readonly teleported?: true | undefined }) => (hit ? hit.teleported === true : 'missed')

it.for([false, true])('a ship that wraps is still hit, and the hit says so; interest: %s', async (hasInterest) => {
  const physics = physics2d({ gravity: { x: 0, y: 0 } })
  const results: unknown[][] = []
  const game = defineGame({
    id: 'wraps',
    input: { fire: press() },
    entities: {
      gun: {
        fields: { ...fields, late: int(0, 9) },
        step(gun, { fire }, ctx) {
          if (!fire || ctx.predicting) return
          const seen = ctx.seenBy(gun)
          const told: unknown[] = [flagOf(seen.raycast(gun, 0)), flagOf(seen.raycast3(gun, 1, 0, 0))]
          seen.within(
            0,
            0,
            99,
            (id, _type, _part, teleported = false) => void told.push(teleported, seen.hasTeleported(id)),
          )
          told.push(flagOf(seen.raycast(gun, 0, { skip: () => false })))
          told.push(flagOf(physics.raycast(gun, 1, 0, { in: seen })))
          expect(seen.hasTeleported(0)).toBe(false)
          results.push(told)
          gun.late = told.filter(Boolean).length
        },
      },
      ship: { fields, hitbox: circle(1) },
      drone: { fields, hitbox: parts({ hull: sphere(1) }) },
      rock: { fields: physics.fields, body: physics.body({ shape: { kind: 'circle', radius: 1 } }) },
    },
  })
  const recorded: Uint8Array[] = []
  let wraps = false
  const lab = new Lab({
    game,
    seed: 1,
    record: () => ({ sink: { write: (bytes) => void recorded.push(bytes), end() {} }, startedAt: '' }),
    rules: {
      ...(hasInterest && { interest: { grid: { radius: 99, around: ['gun'] } } }),
      onJoin(room, { seat }) {
        room.spawn('gun', { owner: seat })
        for (const type of ['ship', 'drone', 'rock'] as const) room.spawn(type, { x: 50 })
      },
      onTick({ world }) {
        for (const target of wraps ? [...world.ship, ...world.drone, ...world.rock] : []) {
          target.x = 5
          target.teleported()
        }
        wraps = false
      },
    },
  })
  const room = await lab.join({ path: { rttMs: 100 } })
  await lab.run(500)
  const shots = [false, true, false]
  for (const isLate of shots) {
    wraps = isLate
    room.press('fire')
    await lab.run(400)
  }
  const expected = shots.map((isLate) => Array(8).fill(isLate))
  expect(results.splice(0)).toEqual(expected)
  if (hasInterest) return

  // A replay runs the steps again, with the rewind that clients use.
  const served = lab.host.rooms.get('main')
  served?.call(() => served.close())
  await lab.run(100)
  const replay = new Replay(openJournal(new Uint8Array(Buffer.concat(recorded)), game))
  while (replay.step()) {}
  expect(results).toEqual(expected)
})
