/** What waiting rooms of a card game cost. */
import { cardsTables } from '../cards/cards-tables.ts'
import type { Sources } from './sources.ts'

export function cardsTable(sources: Sources): string {
  const [result] = sources.outputs('cards')
  return result === undefined ? 'No figures.' : cardsTables(result)
}
