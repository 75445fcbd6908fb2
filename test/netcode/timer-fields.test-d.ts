import { defineGame, entityRef, int, ownerOnly, ranOut, timer } from 'tickmesh'

defineGame({
  id: 'typed',
  input: {},
  entities: {
    hero: {
      fields: { health: int(0, 9), target: entityRef(), cooldown: timer(2), stun: ownerOnly(timer(1)) },
      step(hero, _input, ctx) {
        hero.cooldown = hero.health + 0.5
        hero.health = hero.stun
        ctx.spawn('hero', { cooldown: 1 })
        if (ranOut(hero, 'cooldown') || ranOut(hero, 'stun')) hero.health++
        // @ts-expect-error: no timer
        ranOut(hero, 'health')
        // @ts-expect-error: no timer
        ranOut(hero, 'target')
      },
    },
  },
})
