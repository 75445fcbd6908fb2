/** The operations of operators, for the store in memory. */

import { type AuditLogEntry, type FoundAccount, folded, RECORD_ENTRIES } from './admin-api.ts'
import type { MemoryOperators } from './memory-store.ts'
import { NOTED } from './store-api.ts'

/** False for an entry that no save or match has written. Such an entry only keeps a removed account hidden in a new season. */
const isScore = (entry?: { readonly source?: unknown; readonly mu?: number }) =>
  (entry?.source ?? entry?.mu) !== undefined

export const operatorsInMemory: MemoryOperators = (tables) => {
  const { rows, boards } = tables
  const seasons = new Map<string, { readonly season: number; readonly countsGain: boolean }>()
  let record: (AuditLogEntry & { readonly id: string })[] = []
  const seasonOf = (board: string) => seasons.get(board) ?? { season: 1, countsGain: false }
  return {
    baseOf(board, account, score) {
      const past = [...boards.values()].map((entries) => entries.get(account)).find((one) => one?.source === board)
      if (past === undefined) return 0
      if (past.score === score - (past.base ?? 0) && !isScore(boards.get(board)?.get(account))) return undefined
      return seasonOf(board).countsGain ? past.score + (past.base ?? 0) : 0
    },
    erased(account) {
      record = record.map((entry) => (entry.account === account ? { ...entry, account: null, detail: '' } : entry))
    },
    findAccounts({ text, limit }) {
      const all = [...rows.values(), ...[...boards.values()].flatMap((entries) => [...entries.values()])]
      const named = all.flatMap(({ account, name }) => (account && name ? { account, name } : []))
      const found = (by: FoundAccount['by'], account: string) => ({
        account,
        by,
        name: named.find((one) => one.account === account)?.name ?? '',
      })
      const isKnown = [...all, ...tables.logins()].some(({ account }) => account === text) || tables.isBanned(text)
      const byName = named
        .filter(({ name }) => folded(name).startsWith(folded(text)))
        .sort((a, b) => (folded(a.name) < folded(b.name) ? -1 : 1))
      return [
        ...(isKnown ? [found('id', text)] : []),
        ...tables
          .logins()
          .flatMap(({ subject, account }) => (subject === text ? found('login', account.replace(NOTED, '')) : [])),
        ...byName.slice(0, limit).map((one) => ({ ...one, by: 'name' as const })),
      ]
    },
    boards: ({ limit }) =>
      [...boards]
        .flatMap(([board, entries]) => (entries.size > 0 || seasons.has(board) ? board : []))
        .sort()
        .slice(0, limit)
        .map((board) => ({ board, ...seasonOf(board), isUnfinished: false })),
    removedScores: ({ board, limit }) =>
      [...(boards.get(board)?.values() ?? [])]
        .flatMap(({ account, name, score, isRemoved }) => (isRemoved ? { account, name, score } : []))
        .slice(0, limit),
    removeScore({ board, account, isRemoved }) {
      const entry = boards.get(board)?.get(account)
      if (entry !== undefined) boards.get(board)?.set(account, { ...entry, isRemoved })
      if (!isRemoved && !isScore(entry)) boards.get(board)?.delete(account)
      return entry !== undefined
    },
    endSeason({ board, season, countsGain }) {
      if (seasonOf(board).season !== season) return true
      seasons.set(board, { season: season + 1, countsGain })
      const entries = [...(boards.get(board) ?? [])]
      const moved = entries.filter(([, entry]) => isScore(entry))
      for (const past of boards.values())
        for (const [account] of moved) {
          const entry = past.get(account)
          if (entry?.source === board) past.set(account, { ...entry, source: '' })
        }
      boards.set(`${board}@${season}`, new Map(moved.map(([account, entry]) => [account, { ...entry, source: board }])))
      boards.set(board, new Map())
      for (const [account, { name, isRemoved }] of entries)
        if (isRemoved) boards.get(board)?.set(account, { account, name, score: 0, reached: 0, isRemoved })
      return true
    },
    addRecord(entry) {
      if (!record.some(({ id }) => id === entry.id)) record.unshift({ ...entry, atMs: tables.nowMs() })
      record.splice(RECORD_ENTRIES)
      return null
    },
    record: ({ account, skip, limit }) =>
      record
        .filter((entry) => account === null || entry.account === account)
        .slice(skip, skip + limit)
        .map(({ id, ...entry }) => entry),
  }
}
