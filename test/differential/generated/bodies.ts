/** The traits whose hero is a rigid body among crates, and with `joints` also pulls a chain. */
import { entityRef, int, press } from 'tickmesh'
import { oneOf, type Setting, type Trait } from './trait.ts'

/** What the two engines have in common here. */
interface Physics {
  readonly fields: object
  body(options: object): object
}

function withBodies({ random, has, at }: Setting, physics: Physics, shapes: Record<'round' | 'box', object>): Trait {
  const surface = () => ({ friction: oneOf(random, [0, 0.5, 1]), bounce: oneOf(random, [0, 0.5]), drag: 0.5 })
  const ends = { at: at(0.6, 0), atOther: at(-0.6, 0) }
  const joint = oneOf(random, [
    { kind: 'hinge', ...ends, ...('z' in ends.at && { axis: { x: 0, y: 1, z: 0 } }) },
    { kind: 'fixed', ...ends },
    { kind: 'rope', length: 1.5 },
    { kind: 'spring', length: 1.2, stiffness: 40, damping: 2 },
  ])
  const link = {
    fields: { ...physics.fields, previous: entityRef() },
    body: physics.body({ shape: shapes.round, mass: 0.3, joints: [{ ...joint, to: 'previous' }] }),
  }
  return {
    hero: {
      fields: { ...physics.fields, bumps: int(0, 100_000) },
      body: physics.body({ shape: shapes.round, mass: 3, ...surface() }),
      onContact: (hero) => void hero.bumps++,
    },
    entities: {
      crate: { fields: physics.fields, body: physics.body({ shape: shapes.box, ...surface() }) },
      ...(has('joints') && { link }),
    },
    rules: {
      onCreate(room) {
        for (let n = 0; n < 6; n++) room.spawn('crate', at(2 * n - 5, 1 + (n % 3) * 2.5, 0.5))
      },
      onJoin(room, { seat }) {
        const hero = room.world.hero.ownedBy(seat)
        if (!has('joints') || hero === undefined) return
        const behind = (n: number) => ({ x: hero.x - 1.2 * n, y: hero.y, ...('z' in hero && { z: hero.z }) })
        const first = room.spawn('link', { ...behind(1), previous: hero.id })
        room.spawn('link', { ...behind(2), previous: first.id })
      },
    },
  }
}

export async function body2d(setting: Setting): Promise<Trait> {
  const { physics2d } = await import('tickmesh/physics2d')
  const points = [-9, 9, 9, -9, -9].map((x, at) => ({ x, y: at === 2 || at === 3 ? 9 : -9 }))
  const physics = physics2d({ scenery: [{ shape: { kind: 'line', points } }] })
  const shapes = { round: { kind: 'circle', radius: 0.4 }, box: { kind: 'box', width: 1, height: 1 } }
  const trait = withBodies(setting, physics, shapes)
  return { ...trait, hero: { ...trait.hero, step: (hero, { move }) => physics.force(hero, 40 * move.x, 40 * move.y) } }
}

export async function body3d(setting: Setting): Promise<Trait> {
  const { physics3d } = await import('tickmesh/physics3d')
  const floor = { kind: 'box', width: 200, height: 1, depth: 200, at: { x: 0, y: -0.5, z: 0 } } as const
  const physics = physics3d({ scenery: [{ shape: floor }] })
  const shapes = { round: { kind: 'sphere', radius: 0.4 }, box: { kind: 'box', width: 1, height: 1, depth: 1 } }
  const trait = withBodies(setting, physics, shapes)
  return {
    ...trait,
    game: { up: 'y', input: { jump: press() } },
    hero: {
      ...trait.hero,
      step(hero, { move, jump }) {
        physics.force(hero, 30 * move.x, 0, 30 * move.y)
        if (jump && hero.y < 0.5) physics.impulse(hero, 0, 12, 0)
      },
    },
  }
}
