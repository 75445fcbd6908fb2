/**
 * In a run with a database, an operator erases accounts through any shard, while their rooms are awake. This must hold:
 *
 * - With `saved-seats`, that happens during the faults, and is repeated until it succeeds. After the faults, no room has a
 *   seat that the account had before. Its player joins anew.
 * - One more erasure follows all other checks, because it deletes a character that they count. It succeeds at once, its
 *   player leaves its room, and the others stay. The character does not come back.
 */
import { NetError } from '@tickmesh/shared'
import { comesTrue, passUntil } from '../../pass-time.ts'
import { accountsOn } from '../../play/accounts.ts'
import type { MakeFeature } from '../feature.ts'

const ERASE_MS = 6_000
const AGAIN_MS = 3_000
const DELETE_MS = 5_000
/** The manual promises a second. */
const LEAVE_MS = 1_200
/** A late save would have written the character again by then. */
const SAVE_MS = 3_000

export const erasures: MakeFeature = (stage) => {
  const { database, time, machines } = stage
  if (database === undefined) return {}
  const random = stage.fork()
  const counts = { erasures: 0, erasedSeats: 0 }
  /** The ids of the players that an erasure must have removed. */
  const erased = new Set<string>()
  const seated = () => stage.running().flatMap(({ players }) => [...players.values()])
  const pick = <Item>(items: readonly Item[]) => items[Math.floor(items.length * random.next())]

  function eraseUntilDone(account: string, ids: readonly string[]): void {
    let isDone = false
    time.at(time.now() + AGAIN_MS, () => isDone || stage.isResting || eraseUntilDone(account, ids))
    accountsOn(stage, pick(machines))
      ?.delete(account)
      .then(
        () => {
          isDone = true
          counts.erasures++
          for (const id of ids) counts.erasedSeats = erased.add(id).size
        },
        (error: unknown) => {
          if (!(error instanceof NetError) || error.code !== 'NOT_READY') stage.accuse('erasure failed', String(error))
        },
      )
  }

  function eraseLater(): void {
    time.at(time.now() + 2 * ERASE_MS * random.next(), () => {
      if (stage.isResting) return
      eraseLater()
      const page = pick(stage.pages())
      if (page === undefined) return
      stage.dismissed.add(page.id)
      eraseUntilDone(page.account, [page.id])
    })
  }
  // A ranked match has its own rules for an erased account, and `ranked` expects every rating.
  if (stage.has('saved-seats') && !stage.has('ranked') && !stage.isGentle) eraseLater()

  return {
    whatIsWrong: () => seated().flatMap(({ id }) => (erased.has(id) ? `${id} is erased, and still has its seat` : [])),
    async tryAfterChecks() {
      const [victim, ...others] = stage.pages()
      const accounts = accountsOn(stage, pick(machines.filter(({ process }) => process !== undefined)))
      if (accounts === undefined) return
      // After the bank's trial, all players may have left.
      const account = victim?.account ?? pick(database.census.accounts) ?? ''
      if (victim !== undefined) stage.dismissed.add(victim.id)
      victim?.room.onClose(() => victim.player.quit())
      const outcomes: unknown[] = []
      accounts.delete(account).then(
        () => outcomes.push('deleted'),
        (error: unknown) => outcomes.push(error),
      )
      await comesTrue(time, DELETE_MS, () => outcomes.length > 0)
      const [outcome = `it takes over ${DELETE_MS} ms`] = outcomes
      if (outcome !== 'deleted') return stage.accuse('erasure failed', `${account}: ${outcome}`)
      counts.erasures++
      const hasLeft = () => victim?.room.open !== true && seated().every(({ id }) => id !== victim?.id)
      if (!(await comesTrue(time, LEAVE_MS, hasLeft))) stage.accuse('erased player stays', account)
      await passUntil(time, time.now() + SAVE_MS)
      if (database.rows.some(({ key }) => key.endsWith(`:${account}`)))
        stage.accuse('erased character is back', account)
      for (const other of others)
        if (other.room.connection.reason?.code === 'ROOM_LOST') other.accuse('erasure cost another seat', account)
    },
    counts: () => counts,
  }
}
