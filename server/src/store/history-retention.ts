/** Says which earlier states of a row stay, for the store in memory. save-history-sql.ts does the same in SQL. */
import { EARLIER_EDITS, EARLIER_STATES, type EarlierState, isConversion, KEPT_SAVES } from './store-api.ts'

/** The oldest state comes first. */
export function retainedStates<State extends EarlierState & { readonly edit: string }>(
  states: readonly State[],
): State[] {
  const saves = states.filter(({ cause }) => cause === 'save')
  const firsts = KEPT_SAVES.flatMap(({ ms, count }) => {
    const periodOf = ({ atMs }: State) => Math.floor(atMs / ms)
    return saves.filter((one) => saves.find((first) => periodOf(first) === periodOf(one)) === one).slice(-count)
  })
  const edits = states.filter(({ edit }) => edit !== '').slice(-EARLIER_EDITS)
  const kept = new Set([...states.filter(isConversion).slice(-EARLIER_STATES), ...edits, ...firsts])
  return states.filter((state) => kept.has(state))
}
