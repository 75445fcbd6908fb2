/** What a call does before it throws. Each deed violates some feature's invariant if it stays, or shows in `tracesIn`. */
import type { Room } from '@tickmesh/server'
import type { StepContext, ViewOf, WorldView } from '@tickmesh/shared'
import type { Character } from 'tickmesh'
import type { Purse } from '../../../restart/coin-game.ts'
import type { FeatureContext } from './feature-context.ts'
import type { Sim, SimWorld } from './schema.ts'

type Crimes = readonly (() => unknown)[]

function crimesInWorld(world: WorldView<Sim>, stage: FeatureContext): Crimes {
  const [hero, victim] = world.hero
  return [
    () => [...world.table].map((table) => table.loot++),
    () => hero && hero.fires++,
    // Half a trade.
    () => hero && stage.has('saves') && hero.gold++,
    () => victim && stage.has('saves') && victim.gold > 0 && victim.gold--,
    () => hero && stage.has('lists') && hero.recent.shift(),
    () => stage.has('lists') && world.marks.set(1, 1, world.marks.get(1, 1) + 1),
  ]
}

export function crimesOfStep(hero: ViewOf<Sim, 'hero'>, ctx: StepContext<Sim>, stage: FeatureContext): Crimes {
  return [
    ...crimesInWorld(ctx.world, stage),
    () => ctx.emit('boasted'),
    () => ctx.command('pressed', { by: hero.owner }),
    () => ctx.spawn('booty'),
    () => ctx.despawn(hero),
  ]
}

export function crimesOfRules(
  room: Room<Sim>,
  stage: FeatureContext,
  character: Pick<Character<Purse>, 'change'> | undefined,
): Crimes {
  const [thief, victim] = room.players.values()
  const [hero] = room.world.hero
  return [
    ...crimesInWorld(room.world, stage),
    () => victim && character?.change(victim, ({ coins }) => coins.pop()),
    () => thief && character?.change(thief, ({ coins }) => coins.push(0)),
    () => room.attributes.loot.push(room.tick),
    () => room.setAttributes({ presses: room.attributes.presses + 1 }),
    () => thief?.setAttributes({ waves: thief.attributes.waves + 1 }),
    () => thief && stage.has('teams') && room.ranked === undefined && Object.assign(thief, { team: 3 }),
    () => room.broadcast('boast', {}),
    () => room.emit('boasted'),
    () => room.effect('loot', room.tick),
    () => room.schedule('loot', 100),
    () => room.unschedule('burn'),
    () => stage.has('timers') && room.unschedule('beat'),
    () => room.spawn('booty'),
    () => hero && room.despawn(hero),
    () => room.rate([2, 1]),
    () => {
      room.setGrace(0)
      room.liftKick(room.kicks[0]?.id ?? '')
      room.allowReturn()
      victim?.setGrace(0)
      return victim && room.kick(victim, 'loot')
    },
    () => thief && room.travel(thief, { room: 'loot' }),
    () => room.close('loot'),
    ...(stage.has('views') ? [() => room.state.loot++] : []),
  ]
}

export function tracesIn(
  { table, booty }: SimWorld,
  attributes: { readonly loot: readonly number[] } | undefined,
): string[] {
  const traces = {
    'a field': [...table].some(({ loot }) => loot > 0),
    'an entity': booty.count > 0,
    'an attribute': (attributes?.loot.length ?? 0) > 0,
  }
  return Object.entries(traces).flatMap(([what, isThere]) => (isThere ? `${what} of a call that has thrown` : []))
}
