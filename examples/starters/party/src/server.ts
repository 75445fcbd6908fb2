/** The rules, which only the server runs: from the ready buttons over three short rounds to the winners. */
import { addChatLine, defineRules, NO_ENTITY, type RulesRoomOf, withWaitingRoom } from 'tickmesh'
import { type Animal, game, INTRO, isNear, MEADOW, PLAY, SIZE, type Stage } from './game.ts'

export { bots } from './bots.ts'
export { game }
/** The page lists the rooms that exist. */
export const options = { lobby: true }

type Room = RulesRoomOf<typeof game>

const next = { waiting: 'coins', coins: 'bomb', bomb: 'ice', ice: 'podium', podium: 'waiting' } as const

const rounds = defineRules(game, {
  onCreate(room) {
    room.spawn('stage')
  },

  onJoin(room, player) {
    player.attributes.isBot = player.isBot
    // Who comes while the ice melts waits in the water.
    const { round, left } = room.world.stage.at(0)
    const isOut = round === 'ice' && left <= PLAY
    room.spawn('animal', { owner: player.seat, ...placeOf(player.seat), isOut })
    listPeople(room)
  },

  onLeave: listPeople,

  messages: {
    say: (room, player, { text }) => addChatLine(room.attributes.chat, player.attributes.name, text, 6),
  },

  commands: {
    next: (room) => startRound(room, next[room.world.stage.at(0).round]),
  },

  onTick(room) {
    const stage = room.world.stage.at(0)
    if (stage.left === 0 || stage.left > PLAY) return
    if (stage.round === 'coins') playCoins(room)
    if (stage.round === 'bomb') playBomb(room, stage)
    if (stage.round === 'ice') playIce(room, stage)
  },
})

export const rules = withWaitingRoom(rounds, {
  isWaiting: (room) => room.world.stage.at(0).round === 'waiting',
  start(room) {
    for (const player of room.players.values()) player.attributes.points = 0
    startRound(room, 'coins')
  },
})

/** The list of rooms says who is there. It takes texts of up to 120 characters. */
function listPeople(room: Room): void {
  const people = [...room.players.values()].filter(({ isBot, hasLeft }) => !isBot && !hasLeft)
  const names = people.map(({ attributes }) => attributes.name)
  // A room with a code is in no list, unless the rules say `private: false`.
  room.list({ attributes: { private: false, people: names.join(', ').slice(0, 120) } })
}

function score(room: Room, { owner }: Animal, points: number): void {
  const player = room.players.get(owner)
  player?.setAttributes({ points: player.attributes.points + points })
}

function startRound(room: Room, round: Stage['round']): void {
  const stage = room.world.stage.at(0)
  const left = round === 'waiting' ? 0 : round === 'podium' ? 9 : INTRO + PLAY
  Object.assign(stage, { round, left, radius: MEADOW, bomb: NO_ENTITY, fuse: 0 })
  // A player whose phone sleeps keeps the seat and the points until the match is over.
  room.setGrace(round === 'waiting' ? undefined : 'match')
  for (const coin of [...room.world.coin]) room.despawn(coin)
  for (const animal of room.world.animal) {
    Object.assign(animal, { ...placeOf(animal.owner), vx: 0, vy: 0, isOut: false })
    animal.teleported()
  }
  if (round !== 'podium') return
  // The result is recorded, so that it stays when players leave. Equal points share a place.
  const players = [...room.players.values()]
  const results = players.map(({ seat, attributes }) => {
    const place = 1 + players.filter((other) => other.attributes.points > attributes.points).length
    if (place === 1) attributes.wins++
    return { seat, name: attributes.name, points: attributes.points, place }
  })
  room.attributes.podium = results.filter(({ place }) => place <= 3)
}

/** Animals start in a ring. */
function placeOf(seat: number): { readonly x: number; readonly y: number } {
  const angle = (seat * 2 * Math.PI * 3) / 8
  return { x: 32 * Math.cos(angle), y: 32 * Math.sin(angle) }
}

/** Round 1: one point for each coin. */
function playCoins(room: Room): void {
  if (room.world.coin.count < 7 && room.random() < 0.035) {
    const [angle, distance] = [room.random() * 2 * Math.PI, Math.sqrt(room.random()) * (MEADOW - 8)]
    room.spawn('coin', { x: Math.cos(angle) * distance, y: Math.sin(angle) * distance })
  }
  for (const animal of room.world.animal) {
    room.world.coin.around(animal, SIZE + 3, (coin) => {
      score(room, animal, 1)
      room.emit('coin', { x: coin.x, y: coin.y })
      room.despawn(coin)
    })
  }
}

/** Round 2: touch others to pass the bomb on. When it goes off, everybody else gets two points. */
function playBomb(room: Room, stage: Stage): void {
  const animals = [...room.world.animal]
  const holder = animals.find(({ id }) => id === stage.bomb)
  if (holder === undefined) {
    stage.bomb = animals.length > 0 ? room.pick(animals).id : NO_ENTITY
    stage.fuse = 2.5 + 2 * room.random()
  } else if (stage.fuse === 0) {
    room.emit('boom', { x: holder.x, y: holder.y })
    for (const animal of animals) if (animal !== holder) score(room, animal, 2)
    stage.bomb = NO_ENTITY
  } else {
    // Who has just got the bomb needs a moment before giving it back.
    const touched = animals.find(
      (animal) => animal !== holder && holder.cooldown === 0 && isNear(animal, holder, 2 * SIZE + 1),
    )
    if (touched === undefined) return
    stage.bomb = touched.id
    touched.cooldown = 0.5
  }
}

/** Round 3: the ice melts. Every two seconds, all who still stand get a point, and the round ends with the last one. */
function playIce(room: Room, stage: Stage): void {
  const standing = [...room.world.animal].filter(({ isOut }) => !isOut)
  if (stage.left % 2 === 0) for (const animal of standing) score(room, animal, 1)
  if (standing.length > 1) return
  for (const animal of standing) score(room, animal, 3)
  startRound(room, 'podium')
}
