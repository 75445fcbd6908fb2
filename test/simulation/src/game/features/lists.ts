/**
 * Lists and a grid count the presses, and the rules deal cards. They must agree with the numbers, and with plain
 * arrays.
 */
import { sum } from '../../../../../bench/src/figures.ts'
import type { ClientSession } from '../../play/client-session.ts'
import { differs, type MakeFeature } from '../feature.ts'
import { CELLS, KEPT, TICK_RATE } from '../schema.ts'
import { cellsOf } from '../world-rows.ts'
import { pressesOf, upTo } from './core.ts'

interface Cards {
  hand: number[]
  pile: number[]
}

/** Treats lists as arrays, as a game in JavaScript does. */
function deal(cards: Cards, card: number): void {
  while (cards.hand.length > KEPT - 2) cards.hand.shift()
  cards.hand.push(card, card + 1)
  cards.hand[0] = card + 2
  ;[cards.hand, cards.pile] = [cards.pile, cards.hand]
}

/** For each page whose grid and table disagree: the server's tick when that began. */
const apartSince = new WeakMap<ClientSession, number>()
/** The default of `maxStalenessMs`, and a snapshot. */
const STALE_TICKS = 0.3 * TICK_RATE

/** In a burst of presses, an update may wait for the page's bandwidth budget. */
function mayBeStale(page: ClientSession, isApart: boolean): boolean {
  const { serverTick } = page.room.stats
  const since = apartSince.get(page) ?? serverTick
  if (isApart) apartSince.set(page, since)
  else apartSince.delete(page)
  return serverTick - since <= STALE_TICKS
}

export const lists: MakeFeature = (stage) => ({
  steps: {
    hero: {
      step(hero, { fire }, { world: { marks } }) {
        for (const number of pressesOf(hero, fire)) {
          if (hero.recent.length === KEPT) hero.recent.shift()
          hero.recent.push(number)
          const x = (number + 13 * hero.owner) % CELLS
          marks.set(x, 0, marks.get(x, 0) + 1)
        }
      },
    },
  },
  rules: () => ({
    ...(stage.has('interest') && { interest: { always: ['marks'] } }),
    commands: {
      pressed({ world: { table, marks }, tick }) {
        for (const cards of table) {
          const { log, presses } = cards
          const plain = { hand: [...cards.hand], pile: [...cards.pile] }
          for (const one of [plain, cards as unknown as Cards]) deal(one, presses)
          for (const problem of differs('the cards', [cards.hand, cards.pile], [plain.hand, plain.pile]))
            stage.accuse('list is unlike an array', problem)
          if (log.length === KEPT) log.shift()
          log.push({ press: presses, tick })
          const x = (7 * presses) % CELLS
          marks.set(x, 1, marks.get(x, 1) + 1)
        }
      },
    },
  }),
  checkWorld: ({ hero, table, marks }, page) => [
    ...[...hero].flatMap(({ owner, recent, fires }) => differs(`the list of seat ${owner}`, recent, upTo(fires))),
    ...[...table].flatMap(({ log, presses }) => {
      const logged = log.toArray().map(({ press }) => press)
      const counted = differs('the grid', cellsOf(marks).map(sum), [presses, presses])
      const mayWait = page !== undefined && stage.has('interest') && mayBeStale(page, counted.length > 0)
      return [...differs('the log', logged, upTo(presses)), ...(mayWait ? [] : counted)]
    }),
  ],
})
