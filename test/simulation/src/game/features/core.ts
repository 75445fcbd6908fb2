/**
 * What every run plays: players walk, press and talk. The state counts each press and message, so the counts show
 * whether one is lost or repeated when another shard continues the match.
 */
import type { Player } from '@tickmesh/server'
import type { ViewOf } from '@tickmesh/shared'
import type { ClientSession } from '../../play/client-session.ts'
import { markOf } from '../builds.ts'
import { differs, type MakeFeature } from '../feature.ts'
import type { FeatureContext } from '../feature-context.ts'
import { BADGE, KEPT, type Sim } from '../schema.ts'

const TALK_MS = { usual: 700, calm: 8_000 }

/** Which of the simulation's players this is, from 0 on. */
export const indexOf = ({ options }: Player<Sim>): number => (options as { readonly index: number }).index

/** The newest numbers of a count that has reached `last`. */
export const upTo = (last: number) => Array.from({ length: KEPT }, (_, n) => last - KEPT + 1 + n).filter((n) => n > 0)

/** The numbers of the hero's presses in this tick. */
export function pressesOf({ fires }: ViewOf<Sim, 'hero'>, times: number): number[] {
  return Array.from({ length: times }, (_, n) => fires - times + 1 + n)
}

export const core: MakeFeature = (stage) => ({
  steps: {
    hero: {
      step(hero, { fire }, ctx) {
        ctx.move(hero)
        if (fire === 0) return
        hero.fires += fire
        hero.luck = (hero.luck + Math.floor(ctx.random() * 9_999)) % 9_999
        for (const number of pressesOf(hero, fire)) {
          ctx.emit('fired', { seat: hero.owner, joined: hero.joined, number })
          ctx.command('pressed', { by: hero.owner, number })
        }
      },
    },
  },
  rules: ({ machine: { build }, onTick }) => ({
    rests: false,
    onCreate: (room) => void room.spawn('table', { mark: markOf(build) }),
    onJoin(room, player) {
      room.spawn('hero', { owner: player.seat, index: indexOf(player), x: 100 * player.seat, joined: room.tick })
    },
    onLeave(room, { id }, { code }) {
      if (code === 'REPLACED' || code === 'ROOM_LOST' || (code === 'ROOM_CLOSED' && room.ranked !== undefined))
        stage.dismissed.add(id)
      if (code === 'INTERNAL' && stage.failures.keepsFailing(room.id)) stage.dismissed.add(id)
      else if (code === 'INTERNAL') stage.accuse('match ended without failing', room.id)
      if (code === 'TRAVEL') stage.sentOn.add(id)
    },
    onTick: (room) => onTick(room.id),
    commands: {
      pressed(room, { by, number }) {
        for (const table of room.world.table) {
          table.presses += 1
          table.badge += 1
          table.dice = Math.floor(room.random() * 9_999)
        }
        room.setAttributes({ presses: room.attributes.presses + 1 })
        const { recent, presses } = room.attributes
        if (recent.push(presses) > KEPT) recent.shift()
        const [player, hero] = [room.players.get(by), room.world.hero.ownedBy(by)]
        if (player === undefined || hero === undefined) return
        player.setAttributes({ fires: number })
        hero.told += 1
        room.send(player, 'told', { number: hero.told, said: hero.said })
      },
    },
    messages: {
      // The world stays as it is, so this wakes a resting room, but none of its players.
      wave: (_room, player) => player.setAttributes({ waves: player.attributes.waves + 1 }),
      say(room, player, { number, after }) {
        const hero = room.world.hero.ownedBy(player.seat)
        if (hero === undefined) return
        if ((hero.said < after || hero.said >= number) && !wasSetBack(stage, room.id))
          stage.accuse('message out of turn', `${room.id} ${player.id}: ${number} after ${hero.said}`)
        hero.said = number
      },
    },
  }),
  play(page) {
    if (page.isSpectator) return
    const { room, counts, random } = page
    page.watchEvents('fired')
    room.onMessage('told', ({ number, said }) => {
      const isNext = counts.mayHaveMissed ? number > counts.told : number === counts.told + 1
      counts.mayHaveMissed = false
      if (!isNext && !counts.wasSetBack) page.accuse('message out of order', `${number} after ${counts.told}`)
      counts.told = number
      counts.toldSaid = said
    })
    page.every(stage.has('rest') ? TALK_MS.calm : TALK_MS.usual, () => {
      if (!stage.has('rest') || random.next() < 0.3) return room.send('say', counts.say())
      counts.waves++
      room.send('wave', {})
    })
  },
  checkWorld({ hero, table }, page) {
    const wrong = [...table].flatMap(({ badge, presses }) => differs('the badge', badge, Math.min(presses, BADGE)))
    if (page === undefined) return wrong
    const { recent, presses } = page.room.attributes
    wrong.push(...differs('the attribute that changes in place', recent, upTo(presses)))
    if (page.isSpectator) return wrong
    const { fires = 0 } = hero.ownedBy(page.room.seat) ?? {}
    const max = page.counts.presses - page.counts.dropped
    return fires > max ? [...wrong, `${fires} presses were applied, but it sent at most ${max}`] : wrong
  },
  whatIsWrong: () => [
    ...stage.pages().flatMap((page) => miscounted(page).map((what) => `${page.name}: ${what}`)),
    ...stage.running().flatMap(({ id, attributes, world }) => {
      const { presses } = world.table.at(0) ?? {}
      return presses === attributes.presses ? [] : `${id} counts ${presses} and ${attributes.presses} presses`
    }),
  ],
})

/** Saved seats outlast a match, and so does what a set-back has taken from them. */
function wasSetBack(stage: FeatureContext, room: string): boolean {
  const records = stage.matches.all.filter((match) => match.room === room)
  return records.slice(stage.has('saved-seats') ? 0 : -1).some(({ setBacks }) => setBacks > 0)
}

function miscounted(page: ClientSession): string[] {
  const { room, counts, refused } = page
  const { presses, unconfirmed, sent, surelySent, told } = counts
  const own = room.debug.server.hero.ownedBy(room.seat)
  if (own === undefined) return ['it has no hero']
  if (counts.wasSetBack) return []
  const wrong: string[] = []
  const { eventTicksUntold, lateInputs, reconnects } = room.stats
  if (page.presses.unexplained + page.presses.twice > 0)
    wrong.push(
      `${own.fires} of ${presses} presses were applied, ${refused} refused, ${page.presses.dropped} dropped, ${unconfirmed} unconfirmed at a reload`,
    )
  if (own.said > sent || own.said < surelySent) wrong.push(`${own.said} of ${sent} messages were applied`)
  if (counts.mayHaveMissed ? own.told < told : own.told !== told)
    wrong.push(`it received ${told} of ${own.told} messages`)
  const waves = room.players.get(room.seat)?.attributes.waves ?? 0
  if (waves > counts.waves || (waves < counts.waves && !counts.isReloaded))
    wrong.push(`${waves} of ${counts.waves} waves were applied`)
  // Each `fired` event carries the number of its press. After a reconnect, or a late or refused press, the client may
  // have counted wrongly. So the events of such players are not checked.
  if (counts.isReloaded || eventTicksUntold + refused + lateInputs + reconnects > 0) return wrong
  for (let n = 1; n <= own.fires; n++) {
    const times = page.timesShown(`fired ${room.seat} ${own.joined} ${n}`)
    if (times !== 1) wrong.push(`it saw the event of press ${n} of ${own.fires} ${times} times, instead of once`)
  }
  return wrong
}
