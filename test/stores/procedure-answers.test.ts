import { expect, it } from 'vitest'
import { PROCEDURES } from '../../server/src/database/postgres-set-up.ts'

/** The keys in the answers of 0.7.0's procedures. A database user that cannot create procedures keeps calling those. */
const RELEASED_KEYS = {
  openRun: 'runs',
  take: 'locked own homes silent evicted rows scores',
  save: 'tombstones locked gone revived reclaimed before fenced replaced kept oldest',
  renew: 'clock held alive wanted rows',
  hasWorld: 'worlds',
  deleteWorld: 'silent evicted worlds',
  readHandover: 'rows',
  swapHandover: 'swapped dropped rows',
  swapShards: 'swapped times rows',
  logIn: 'logins',
  issuers: 'issuers',
  isAdopted: 'logins',
  exportAccount: 'characters scores names rooms logins visits bans earlier',
  deleteAccount: 'silent evicted locked held',
  bans: 'changed bans',
  absentGuests: 'pages entries',
  deleteGuests: 'locked chosen',
  board: 'top own',
  ratings: 'rated',
  rate: 'counted',
  history: 'rows states',
  earlierStates: 'states',
  earlierContent: 'states',
  findAccounts: 'id login characters scores',
  boards: 'boards',
  removedScores: 'removed',
  removeScore: 'entries',
  endSeason: 'locked moving',
  record: 'entries',
}

it.each(Object.entries(RELEASED_KEYS))('the procedure %s still answers under its released keys', (operation, keys) => {
  for (const key of keys.split(' ')) expect(PROCEDURES.get(operation)?.create).toContain(`jsonb_build_object('${key}',`)
})
