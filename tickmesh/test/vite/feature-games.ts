/** Writes the source of games that use chosen features. */
import { fileURLToPath } from 'node:url'

/** This entry waits for Rapier, which a match in virtual time cannot do. */
const PHYSICS = JSON.stringify(fileURLToPath(new URL('../../src/physics2d-node.ts', import.meta.url)))

/** Pieces of source text, by their place in the game. */
type Pieces = Partial<
  Record<'head' | 'game' | 'entities' | 'input' | 'fields' | 'dot' | 'step' | 'join' | 'rules', string>
>

export const FEATURES: Readonly<Record<string, Pieces>> = {
  angles: { input: 'aim: t.angle(12),', fields: 'turn: t.angle(12),', step: 'dot.turn += input.aim;' },
  blocks: {
    game: 'grids: { ground: t.grid(600, 9, t.int(0, 99)) },',
    fields: 'past: t.list(t.int(0, 99), 9),',
    step: 'dot.past.assign([ctx.tick % 99]); ctx.world.ground.set(dot.x, 1, 7); dot.y = dot.past.at(0) + ctx.world.ground.get(dot.x, 1);',
  },
  bools: { input: 'hold: t.button(),', fields: 'on: t.bool(),', step: 'dot.on = input.hold;' },
  commands: {
    game: 'commands: { put: { id: t.entityRef() } },',
    step: "if (ctx.tick % 50 === 0) ctx.command('put', { id: dot.id });",
    rules: 'commands: { put(room, { id }) { room.world.dot.get(id).y = 9 } },',
  },
  enumerations: {
    fields: "mood: t.enumeration('calm', 'wild'),",
    step: "dot.mood = input.move.x > 0 ? 'wild' : 'calm';",
  },
  events: {
    game: 'events: { beat: { n: t.int(0, 9) } },',
    step: "if (ctx.tick % 20 === 0) ctx.emit('beat', { n: 3 });",
  },
  flags: { fields: "is: t.flags('up', 'down'),", step: 'dot.is.up = input.move.y > 0;' },
  floats: { fields: 'mass: t.float32(),', step: 'dot.mass += input.move.x / 3;' },
  hiddenFields: {
    fields: 'gold: t.ownerOnly(t.int(0, 999)), luck: t.serverOnly(t.int(0, 999)),',
    step: 'dot.gold = ctx.tick % 999; dot.luck = 5;',
  },
  level: {
    game: 'level: t.level(),',
    step: 'dot.y = ctx.level.floor + input.move.y;',
    rules: 'onCreate(room) { room.setLevel({ floor: 77 }) },',
  },
  linear: { dot: "motion: t.linear(['y', 'speed']),", step: 'dot.speed = input.move.y * 9; ctx.move(dot);' },
  messages: {
    game: 'messages: { toServer: { say: { n: t.int(0, 999) } }, toClient: { said: { n: t.int(0, 999) } } },',
    rules: "messages: { say: (room, player, values) => room.send(player, 'said', values) },",
  },
  motion: { dot: 'motion(dot, { move }, dt) { dot.y += move.y * 9 * dt },', step: 'ctx.move(dot);' },
  physics: {
    head: `import { physics2d } from ${PHYSICS}; const physics = physics2d();`,
    entities: `ball: {
      fields: physics.fields,
      body: physics.body({ shape: { kind: 'circle', radius: 1 }, drag: 1 }),
      step(ball, { move }) { physics.force(ball, 9 * move.x, 0) },
    },`,
    step: 'dot.y = 200 + (ctx.world.ball.ownedBy(dot.owner)?.x ?? 0);',
    rules:
      "onTick(room) { if (room.tick === 90) for (const owner of [1, 2]) room.spawn('ball', { owner, x: 3 * owner }) },",
  },
  predict: { game: "predict: 'all'," },
  presses: { input: 'jump: t.press(),', step: 'if (input.jump > 0) dot.y = 100;' },
  pressValues: { input: 'go: t.press({ y: t.int(0, 500) }),', step: 'if (input.go) dot.y = input.go.y;' },
  prior: { game: 'prior: PRIOR,' },
  rayFilters: {
    dot: 'hitbox: t.parts({ core: t.circle(400) }),',
    step: 'dot.y = ctx.seenBy(dot).raycast(dot, 0, { immune: (other) => other.x > 205 })?.part ? 70 : 90;',
  },
  rayStops: {
    dot: 'hitbox: t.circle(1),',
    step: 'dot.y = ctx.seenBy(dot).raycast(dot, 0, { stopAt: [{ x: 500, y: 200, width: 9, height: 999 }] })?.distance ?? 0;',
  },
  requests: {
    game: 'messages: { toServer: { say: t.request({ n: t.int(0, 999) }) }, toClient: { said: { n: t.int(0, 999) } } },',
    rules: "messages: { say: (room, player, values) => room.send(player, 'said', values) },",
  },
  seenBy: { step: 'for (const other of ctx.seenBy(dot).world.dot) if (other.id !== dot.id) dot.y = other.x;' },
  spawns: {
    step: "if (dot.speed > 0) ctx.despawn(dot); else if (ctx.tick % 30 === 0) ctx.spawn('dot', { x: 9, speed: 1 });",
  },
  sticks: { input: 'look: t.stick(),', step: 'dot.y = 200 + input.look.x * 50;' },
  teams: {
    fields: 'life: t.teamOnly(t.int(0, 999)),',
    step: 'dot.life = ctx.tick % 999; if (ctx.areTeammates(1, 2)) dot.y = 77;',
    join: 'player.team = 1;',
  },
  watch: {
    game: 'watch: t.watchable({ maxMsAgo: 500 }),',
    join: "room.schedule('watch', 1_000, player.seat);",
    rules:
      'timers: { watch: ({ players }, seat) => players.get(seat)?.watch(players.get(3 - seat), { msAgo: 500, forMs: 2_000 }) },',
  },
  within: {
    dot: 'index: t.placeIndex(),',
    step: 'ctx.world.dot.within(dot.x, dot.y, 300, (other) => { if (other === dot) dot.y = dot.x / 2 });',
  },
}

/** `t` is the module `tickmesh`. The text declares `definition`, `game` and `rules`. */
export function gameSource(features: readonly string[]): string {
  const all = (place: keyof Pieces) => features.map((name) => FEATURES[name]?.[place] ?? '').join(' ')
  const definition = `{
      id: 'dots', ${all('game')}
      input: { move: t.axis2(), ${all('input')} },
      entities: {
        dot: {
          fields: { x: t.fixed(0, 512, 1 / 64), y: t.fixed(0, 512, 1 / 64), speed: t.fixed(-9, 9, 1 / 8), ${all('fields')} },
          ${all('dot')}
          step(dot, input, ctx) { dot.x += input.move.x; ${all('step')} },
        },
        ${all('entities')}
      },
    }`
  return `
    ${all('head')}
    export const definition = ${definition}
    export const game = t.defineGame(definition)
    export const rules = { onJoin(room, player) { ${all('join')} room.spawn('dot', { owner: player.seat, x: 200, y: 200 }) }, ${all('rules')} }`
}
