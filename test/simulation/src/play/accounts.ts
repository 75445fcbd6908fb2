/** Gives the features what `server.accounts` is on a real server. */
import { type Accounts, accountsFor } from '../../../../server/src/database/accounts.ts'
import type { SavingGame } from '../../../../server/src/features/characters/saved-fields.ts'
import { AuditLog } from '../../../../server/src/store/audit-log.ts'
import { Database } from '../../../../server/src/store/database.ts'
import type { FeatureContext } from '../game/feature-context.ts'
import { characterOf, SAVED_FIELDS } from '../game/features/inventory.ts'
import { MachineTimer } from './machine-timer.ts'
import type { PlayedMachine } from './played-machine.ts'

const ignore = (): void => {}

/** Undefined while the machine is down. A call dies with its process. */
export function accountsOn(stage: FeatureContext, machine: PlayedMachine | undefined): Accounts | undefined {
  if (machine?.process === undefined || stage.database === undefined) return undefined
  const answers = { parcel: ignore, receipt: ignore }
  const rules = stage.has('saves') ? { character: characterOf(machine.build), savedFields: SAVED_FIELDS, answers } : {}
  const games = [{ game: machine.process.played.host.game, rules } as SavingGame]
  const timer = new MachineTimer(machine, stage.time)
  const database = new Database(stage.database.link(machine), timer, ignore)
  const record = new AuditLog(ignore, () => 0)
  return accountsFor({ database, timer, record, games: () => games, writeBan: async () => {} }, 'operator')
}
